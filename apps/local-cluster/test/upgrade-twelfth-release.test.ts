import { describeUpgradeFrom } from './released-upgrade.js';
import { twelfthRelease } from './released.js';

describeUpgradeFrom(twelfthRelease);
