import { describeUpgradeFrom } from './released-upgrade.js';
import { ninthRelease } from './released.js';

describeUpgradeFrom(ninthRelease);
