import { describeUpgradeFrom } from './released-upgrade.js';
import { fourteenthRelease } from './released.js';

describeUpgradeFrom(fourteenthRelease, { isUnderFullLoad: true });
