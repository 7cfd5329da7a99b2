export {
  type Cluster,
  type Examined,
  type Finding,
  problem,
  type Remedy,
  type Silent,
  warning,
} from './finding.js';
export { findingsOf } from './findings.js';
export { formatBytes, formatDuration, formatPercent, formatShare, formatTime } from './format.js';
export { isShortOfMemory } from './node-findings.js';
