import { KvError } from '@kv/errors';

import { type CallFailure, kvErrorOf } from './rpc.js';

/** Converts a failed call to the error that the client's real transport would report. */
export function clientFailure(failure: CallFailure): KvError {
  switch (failure.kind) {
    case 'not-sent':
      return new KvError('unavailable', failure.reason, { outcome: 'not-applied' });
    case 'lost':
      return new KvError('unavailable', failure.reason);
    case 'answered':
      return kvErrorOf(failure.answer);
  }
}
