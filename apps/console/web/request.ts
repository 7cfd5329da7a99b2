import type { Failure } from '../src/api.js';

/** The node counts as not answering after this time. */
export const timeoutMs = 10_000;

export const noAnswer = 'The node does not answer.';

/** Sends a GET, or a POST if there is a body. It rejects with a message that can be shown to the user. */
export async function request<Answer>(name: string, body?: object, waitMs = timeoutMs): Promise<Answer> {
  let response: Response;
  let answer: unknown;
  try {
    response = await send(name, body, AbortSignal.timeout(waitMs));
    answer = await response.json();
  } catch (cause) {
    throw new Error(`${noAnswer}${name === 'put' || name === 'delete' ? unknownOutcome : ''}`, { cause });
  }
  if (response.ok) return answer as Answer;
  throw new Error(sentenceOf(answer as Failure), { cause: answer });
}

export function isDenied({ cause }: Error): boolean {
  return (cause as Partial<Failure> | undefined)?.code === 'permission-denied';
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

export function sentenceOf({ code, message, outcome }: Failure): string {
  return `${code}: ${message}.${outcome === 'unknown' ? unknownOutcome : ''}`;
}

const unknownOutcome = ' The write may have taken effect.';
