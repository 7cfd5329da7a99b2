import type { Failure } from '../src/api.js';

/** The node counts as not answering after this time. */
export const timeoutMs = 10_000;

export const noAnswer = 'The node does not answer.';

/** The failure of a write that the node may have carried out all the same. */
export class UnknownOutcome extends Error {
  constructor(reason: string, options?: ErrorOptions) {
    super(`${reason} The write may have taken effect.`, options);
  }
}

/** Sends a GET, or a POST if there is a body. It rejects with a message that can be shown to the user. */
export async function request<Answer>(name: string, body?: object, waitMs = timeoutMs): Promise<Answer> {
  const isWrite = ['put', 'delete', 'change-queue'].includes(name);
  let response: Response;
  let answer: unknown;
  try {
    response = await send(name, body, AbortSignal.timeout(waitMs));
    answer = await response.json();
  } catch (cause) {
    throw new (isWrite ? UnknownOutcome : Error)(noAnswer, { cause });
  }
  if (response.ok) return answer as Answer;
  const failure = answer as Failure;
  const isUnknown = isWrite && failure.outcome !== 'not-applied' && !isRefusal(failure);
  throw new (isUnknown ? UnknownOutcome : Error)(sentenceOf(failure), { cause: failure });
}

/** Returns whether a retry would end in the same `Failure`. */
export function isRefusal(failure: unknown): boolean {
  const { code = '' } = failure as Partial<Failure>;
  return ['invalid-argument', 'unauthenticated', 'permission-denied'].includes(code);
}

export function send(name: string, body: object | undefined, signal: AbortSignal): Promise<Response> {
  // A relative URL would inherit the user and password of the page's URL, and fetch refuses those.
  const url = new URL(`api/${name}`, location.origin + location.pathname);
  const post = body && {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  };
  return fetch(url, { ...post, signal });
}

export function sentenceOf({ code, message }: Failure): string {
  return `${code}: ${message}.${code === 'unauthenticated' ? ' Reload the page to log in again.' : ''}`;
}
