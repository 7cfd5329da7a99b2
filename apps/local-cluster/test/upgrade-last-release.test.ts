import { describeUpgradeFrom } from './released-upgrade.js';

describeUpgradeFrom('0.14', { isUnderFullLoad: true });
