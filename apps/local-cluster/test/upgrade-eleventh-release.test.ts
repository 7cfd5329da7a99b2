import { describeUpgradeFrom } from './released-upgrade.js';
import { eleventhRelease } from './released.js';

describeUpgradeFrom(eleventhRelease);
