import type { Timers } from '../../ports.js';
import type { CallOptions, ClientConnection } from '../../transport/transport.js';

type Call<Answer> = (options: CallOptions) => Promise<Answer>;

/**
 * One node answers two calls at about the same time, so a call that is this much later than the other has
 * gone to another node.
 */
const overtakenMs = 200;

/**
 * If more than this arrives meanwhile, the answer may be a large one on a slow line, which a repeated call
 * would only hold up.
 */
const quietBytesMax = 2_048;

/**
 * Makes two calls at an address that may be a proxy. Once one is answered, the other is repeated until it is
 * answered too. Otherwise most health checks would fail beside one frozen node of three (protocol rule *Silent streams*).
 * Nothing is repeated while both wait, as they do under load.
 */
export async function askTogether<First, Second>(
  calls: readonly [Call<First>, Call<Second>],
  { signal, timeoutMs }: CallOptions,
  { connection, timers }: { readonly connection: ClientConnection; readonly timers: Timers },
): Promise<[First, Second]> {
  const controller = new AbortController();
  const options = { signal: controller.signal, timeoutMs };
  const unanswered = new Set<() => void>();
  let isRepeating = false as boolean;
  let cancelTimer = (): void => undefined;
  const repeatLater = (): void => {
    const bytesBefore = connection.receivedBytes ?? 0;
    cancelTimer = timers.after(overtakenMs, () => {
      const isQuiet = (connection.receivedBytes ?? 0) - bytesBefore <= quietBytesMax;
      isRepeating ||= isQuiet;
      if (isQuiet) for (const send of unanswered) send();
      repeatLater();
    });
  };
  const ask = <Answer>(call: Call<Answer>): Promise<Answer> =>
    new Promise((resolve, reject) => {
      const onAnswer = (answer: Answer): void => {
        if (unanswered.delete(send) && unanswered.size > 0) repeatLater();
        resolve(answer);
      };
      const send = (): void => void call(options).then(onAnswer, reject);
      unanswered.add(send);
      send();
    });
  const stop = (): void => {
    unanswered.clear();
    cancelTimer();
  };
  signal.addEventListener('abort', () => {
    stop();
    controller.abort(signal.reason);
  });
  try {
    return await Promise.all([ask(calls[0]), ask(calls[1])]);
  } finally {
    stop();
    if (isRepeating) controller.abort();
  }
}
