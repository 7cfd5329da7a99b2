import type { Timestamp } from '@kv/hlc';

import type { RecordFacts } from './engine.js';
import {
  hasIntentAt,
  keyBytesAt,
  keyHashWord,
  timestampAt,
  valueLengthWord,
} from '../memory/record-words.js';

/**
 * Exposes the facts of one record at a time. It is reused, because a gate is called too often to allocate an
 * object each time.
 */
export class FactsCursor implements RecordFacts {
  timestamp = 0 as Timestamp;
  keyHash = 0;
  keyBytes = 0;
  valueBytes = 0;
  hasIntent = false;

  of(words: Int32Array, record: number): RecordFacts {
    this.timestamp = timestampAt(words, record) as Timestamp;
    this.keyHash = words[record + keyHashWord]! >>> 0;
    this.keyBytes = keyBytesAt(words, record);
    this.valueBytes = words[record + valueLengthWord]! >>> 0;
    this.hasIntent = hasIntentAt(words, record);
    return this;
  }
}
