import { describeUpgradeFrom } from './released-upgrade.js';
import { thirteenthRelease } from './released.js';

describeUpgradeFrom(thirteenthRelease);
