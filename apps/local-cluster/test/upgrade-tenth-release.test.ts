import { describeUpgradeFrom } from './released-upgrade.js';
import { tenthRelease } from './released.js';

describeUpgradeFrom(tenthRelease);
