import type { Failure } from '../src/api.js';

const timeoutMs = 10_000;

/** A GET, or a POST of the body. Rejects with a sentence for people. */
export async function request<Answer>(name: string, body?: object): Promise<Answer> {
  // Not a relative URL: it would inherit a user and password from the page's, and fetch refuses those.
  const url = new URL(`api/${name}`, location.origin + location.pathname);
  const post = body && {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  };
  let response: Response;
  let answer: unknown;
  try {
    response = await fetch(url, { ...post, signal: AbortSignal.timeout(timeoutMs) });
    answer = await response.json();
  } catch (cause) {
    throw new Error(`The node does not answer.${name === 'put' || name === 'delete' ? unknownOutcome : ''}`, {
      cause,
    });
  }
  if (response.ok) return answer as Answer;
  const { code, message, outcome } = answer as Failure;
  throw new Error(`${code}: ${message}.${outcome === 'unknown' ? unknownOutcome : ''}`);
}

const unknownOutcome = ' The write may have taken effect.';
