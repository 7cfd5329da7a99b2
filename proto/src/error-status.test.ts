import { describe, expect, it } from '@jest/globals';
import { errorCodes, KvError } from '@kv/errors';

import {
  grpcStatusOf,
  kvErrorFromFailure,
  kvErrorFromMessage,
  kvErrorToMessage,
  kvErrorToTrailer,
} from './error-status.js';

describe('errors on the wire', () => {
  it.each(errorCodes)('carry %s and all its facts', (code) => {
    const error = new KvError(code, 'why', {
      reason: 'of-a-later-release',
      outcome: 'unknown',
      required: 2,
      received: 1,
      retryAfterMs: 20,
      place: 'writes[3]',
    });
    const back = kvErrorFromFailure({
      status: grpcStatusOf(code),
      details: error.message,
      trailer: kvErrorToTrailer(error),
    });
    expect(back).toMatchObject({
      code,
      reason: 'of-a-later-release',
      message: 'why',
      outcome: 'unknown',
      required: 2,
      received: 1,
      retryAfterMs: 20,
      place: 'writes[3]',
    });
  });

  it.each([
    ['timeout', 'the reserved version has expired without taking effect', 'ticket-void'],
    ['timeout', 'the reserved version has expired, and may have taken effect', 'ticket-expired'],
    ['clock-drift', 'the reserved version has expired: 2 replicas are needed', undefined],
    ['timeout', 'the key "the reserved version has expired without taking effect" is busy', undefined],
    ['invalid-argument', 'a commit has at most 128 keys', 'commit-too-large'],
    ['invalid-argument', 'a commit has at most one write of each key', undefined],
    ['invalid-argument', 'the operation asks for nothing this node knows', 'unknown-operation'],
    ['invalid-argument', 'a:1: expected one change: add a member', 'invalid-change'],
    ['invalid-argument', 'expected one change: add a member', 'invalid-change'],
  ] as const)('from an older node, %s with "%s" gets the reason %s', (code, details, reason) => {
    const error = new KvError(code, details);
    const failure = { status: grpcStatusOf(code), details, trailer: kvErrorToTrailer(error) };
    expect(kvErrorFromFailure(failure).reason).toBe(reason);
    expect(kvErrorFromMessage(kvErrorToMessage(error)).reason).toBe(reason);
    expect(kvErrorFromMessage({ ...kvErrorToMessage(error), reason: '' }).reason).toBe(reason);
  });

  it('keep "none received" apart from "not about replicas"', () => {
    const through = (error: KvError): KvError =>
      kvErrorFromFailure({ status: 14, details: '', trailer: kvErrorToTrailer(error) });
    expect(through(new KvError('unavailable', '', { required: 2, received: 0 }))).toMatchObject({
      required: 2,
      received: 0,
    });
    expect(through(new KvError('unavailable', ''))).toMatchObject({
      required: undefined,
      received: undefined,
    });
    expect(through(new KvError('unavailable', '', { outcome: 'not-applied' })).outcome).toBe('not-applied');
  });

  it('are told from the status alone where there is no trailer, or a broken one', () => {
    expect(kvErrorFromFailure({ status: 14, details: 'connection dropped' })).toMatchObject({
      code: 'unavailable',
      outcome: undefined,
    });
    expect(kvErrorFromFailure({ status: 2, details: 'unknown' }).code).toBe('internal');
    expect(kvErrorFromFailure({ status: 4, details: '', trailer: Uint8Array.of(255, 255) }).code).toBe(
      'timeout',
    );
  });
});
