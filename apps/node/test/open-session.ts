/** A session of a node, on a coordinator whose answers the test gives. */
import { KvError } from '@kv/errors';
import { timestampOf, type Version } from '@kv/hlc';
import { type Operation, type OperationResult, SessionRequest, SessionResponse } from '@kv/proto';
import type {
  Caller,
  CallOptions,
  Coordinator,
  GetRequest as CoordinatedGet,
  GetResult,
  RunningOperation,
} from '@kv/replication';
import { createManualClock, createManualTimers, createRecordingLogger } from '@kv/testing';

import { createLoadShedder } from '../src/load/load-shedder.js';
import { WorkLimit } from '../src/load/work-limit.js';
import { CallMeter } from '../src/monitoring/call-meter.js';
import { createSessionService } from '../src/server/session-service.js';

interface Asked {
  readonly key: string;
  readonly options: CallOptions;
  isAbandoned: boolean;
  readonly found: (value?: Buffer) => void;
  readonly fail: (error: unknown) => void;
  readonly failWhenAbandoned: () => void;
}

interface Submitted {
  readonly request: { readonly key: Uint8Array };
  readonly caller: Caller<unknown>;
}

export function openSession({ inFlightBytesMax = 2 ** 20, storedBytes = 0 } = {}) {
  const asked: Asked[] = [];
  const messages: (readonly OperationResult[])[] = [];
  const clock = createManualClock();
  const timers = createManualTimers(clock);
  const logger = createRecordingLogger();
  const common = {
    serverTime: timestampOf(2 ** 41),
    version: { timestamp: timestampOf(2 ** 41), node: 1 },
    expiresAtMs: 0,
  };
  const get = (
    { key }: CoordinatedGet,
    options: CallOptions,
    caller: Caller<GetResult>,
  ): RunningOperation => {
    const one: Asked = {
      key: Buffer.from(key).toString(),
      options,
      isAbandoned: false,
      found: (value = Buffer.from('v')) => caller.resolve({ ...common, found: true, value }),
      fail: (error) => caller.reject(error),
      failWhenAbandoned: () => void (failsWhenAbandoned = true),
    };
    let failsWhenAbandoned = false;
    const abandon = (): void => {
      one.isAbandoned = true;
      if (failsWhenAbandoned) one.fail(new KvError('timeout', 'abandoned'));
    };
    asked.push(one);
    return { abandon };
  };
  const submitted: Submitted[] = [];
  /** The versions that the fake coordinator's `reserveAhead` returns. */
  const reserved: Version[] = [];
  const submit = (request: Submitted['request'], _: CallOptions, caller: Caller<unknown>) => {
    submitted.push({ request, caller });
    return { abandon: () => undefined };
  };
  const coordinator = {
    heldKeys: { isEmpty: true },
    submit: {
      ...{ get, put: submit, delete: submit, reserve: submit, replicaRead: submit, replicaWrite: submit },
      replicaReserve: submit,
      reserveAhead: () => reserved.shift(),
      serverTime: () => common.serverTime,
    },
  } as unknown as Coordinator;
  const shedder = createLoadShedder({ bytesMax: inFlightBytesMax, retryAfterMs: 30 });
  const workLimit = new WorkLimit({ clock, timers, loopDelay: { currentMs: () => 100 } });
  const meter = new CallMeter({ slowMs: 0 }, { clock: createManualClock(), logger });
  const ports = {
    coordinator,
    shedder,
    workLimit,
    engine: { largeRecordBytes: () => storedBytes },
    timers,
    logger,
    meter,
  };
  const session = createSessionService(
    { requestTimeoutMs: 1_000 },
    ports,
  )({
    principal: { identity: () => ({ kind: 'trusted' }), client: { requestsUnderWay: 0, bytesUnderWay: 0 } },
    emit: (message) => messages.push(SessionResponse.decode(message).results),
  });
  const send = (...operations: Operation[]): void => session.receive(encoded({ operations, cancelled: [] }));
  return {
    session,
    send,
    asked,
    submitted,
    reserved,
    messages,
    logger,
    meter,
    timers,
    turn: () => timers.advanceAsync(0),
  };
}

export const encoded = (request: SessionRequest): Uint8Array => SessionRequest.encode(request).finish();
