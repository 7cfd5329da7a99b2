import { describeUpgradeFrom } from './released-upgrade.js';
import { sixthRelease } from './released.js';

describeUpgradeFrom(sixthRelease);
