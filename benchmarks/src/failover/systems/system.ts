import { setTimeout as sleep } from 'node:timers/promises';

/** An operation has failed if it has no answer after this time. It is also the default of this store's client. */
export const operationTimeoutMs = 5_000;

const repeatAfterMs = 50;

/** Three running servers, one on each host. */
export interface System {
  /** Returns the host of the home, the leader or the primary. */
  findLeader(): Promise<string>;
  /** The host that will fail decides which server or zone some clients use. */
  connect(failingHost: string): Client;
  stop(): Promise<void>;
}

export interface Client {
  get(key: string): Promise<string | null | undefined>;
  put(key: string, value: string): Promise<unknown>;
  increment(key: string): Promise<unknown>;
  close(): Promise<void> | void;
}

/** Repeats a call that has failed, until the operation's time is over. */
export async function repeated<Result>(
  attempt: () => Promise<Result>,
  isSafe: (error: unknown) => boolean = () => true,
): Promise<Result> {
  const endMs = performance.now() + operationTimeoutMs;
  for (;;) {
    const pause = sleep(repeatAfterMs);
    try {
      return await attempt();
    } catch (error) {
      if (!isSafe(error) || performance.now() > endMs) throw error;
    }
    await pause;
  }
}
