import { describeUpgradeFrom } from './released-upgrade.js';
import { eighthRelease } from './released.js';

describeUpgradeFrom(eighthRelease);
