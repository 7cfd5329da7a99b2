import { describeUpgradeFrom } from './released-upgrade.js';

describeUpgradeFrom('0.10');
