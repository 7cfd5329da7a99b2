import { describeUpgradeFrom } from './released-upgrade.js';
import { fifthRelease } from './released.js';

describeUpgradeFrom(fifthRelease);
