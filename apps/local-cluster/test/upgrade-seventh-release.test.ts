import { describeUpgradeFrom } from './released-upgrade.js';
import { seventhRelease } from './released.js';

describeUpgradeFrom(seventhRelease);
