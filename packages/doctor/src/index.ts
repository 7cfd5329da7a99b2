export { diagnose, type DiagnosisPorts, keyFindings, type KeyPorts } from './diagnose.js';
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
export { formatBytes, formatDuration, formatPercent, formatShare, formatTime, messageOf } from './format.js';
export { isShortOfMemory } from './memory-findings.js';
export { startingAmong } from './newcomers.js';
export { queueFindings, type QueueSurvey, surveyQueues } from './queue-findings.js';
export { type Answer, answerOf, ask, askMembers } from './statuses.js';
