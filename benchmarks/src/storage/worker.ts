/** The worker process of one measurement. */
import { serveParent } from '../harness/worker-process.js';
import { measureAmplification } from './parts/amplification.js';
import { measurePrimitives } from './parts/primitives.js';
import { fill, measureRecovery } from './parts/recovery.js';
import { measureSlices } from './parts/slices.js';
import { measureWriters } from './parts/writers.js';
import type { Task } from './task.js';

const functions = {
  primitives: measurePrimitives,
  writers: measureWriters,
  fillLog: (task: Task) => fill(task),
  fillCheckpoint: (task: Task) => fill(task, { takesCheckpoint: true }),
  recovery: measureRecovery,
  slices: measureSlices,
  amplification: measureAmplification,
};
export type StorageFunctions = typeof functions;
serveParent(functions);
