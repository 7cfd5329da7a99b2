import type { RecoverySegment } from '../memory/record-memory.js';
import { allocateMemory, Segment } from '../memory/records/segment.js';
import type { ReaderMemory } from './file-reader.js';

/** Provides temporary memory for examining records. */
export function scratchMemory(): ReaderMemory {
  return {
    reserve: (bytes) => new Segment(1, allocateMemory(bytes), 'recovering'),
    seal: () => undefined,
  };
}

/**
 * Works like `scratchMemory` but reuses segments, for a reader that keeps no record. Fresh memory for every
 * chunk would make V8 collect the whole heap again and again.
 */
export function recycledMemory(): ReaderMemory {
  const fresh = scratchMemory();
  let spare: RecoverySegment | undefined;
  return {
    reserve: (bytes) => {
      const segment = spare?.bytes.length === bytes ? spare : fresh.reserve(bytes);
      spare = undefined;
      return segment;
    },
    seal: (segment) => {
      spare = segment;
    },
  };
}
