/** Describes an error for a dead job or a warning. The fields of an error are left out, because they often hold a request with its secrets. */
import { inspect } from 'node:util';

/** The text has the stacks of at most this many errors. */
const errorsMax = 10;

const separator = '\ncaused by ';

/** Returns the stacks of the error, of the errors inside it, and of their causes. They share `lengthMax`, so a long one hides no other. */
export function errorTextOf(error: unknown, lengthMax = Infinity): string {
  const errors = new Set([error]);
  for (const each of errors) {
    const cause = Error.isError(each) ? each.cause : undefined;
    for (const inner of [...membersOf(each), cause])
      if (inner !== undefined && errors.size < errorsMax) errors.add(inner);
  }
  const texts = [...errors].map(stackOf);
  const whole = texts.join(separator);
  if (whole.length <= lengthMax) return whole;
  const share = Math.floor((lengthMax + separator.length) / texts.length) - separator.length;
  return texts.map((text) => text.slice(0, share)).join(separator);
}

/** Lists show only the first line, so that line also names the errors inside. */
function stackOf(error: unknown): string {
  const members = membersOf(error).map((member) => ownTextOf(member).split('\n', 1)[0]);
  const text = ownTextOf(error);
  return members.length === 0 ? text : text.replace(/ *$/m, () => ` (${members.join('; ')})`);
}

function ownTextOf(error: unknown): string {
  if (!Error.isError(error)) return typeof error === 'string' ? error : inspect(error, { depth: 0 });
  const { name, message, stack } = error;
  return typeof stack === 'string' && stack.includes(message) ? stack : `${name}: ${message}`;
}

/** Returns the first errors inside an `AggregateError` or a `SuppressedError`. The name finds those of another realm. */
function membersOf(error: unknown): unknown[] {
  if (!Error.isError(error)) return [];
  const {
    errors,
    suppressed,
    error: latest,
  } = error as Error & Partial<Record<'errors' | 'suppressed' | 'error', unknown>>;
  if (error instanceof SuppressedError || error.name === 'SuppressedError') return [suppressed, latest];
  const isAggregate = error instanceof AggregateError || error.name === 'AggregateError';
  return isAggregate && Array.isArray(errors) ? errors.slice(0, errorsMax) : [];
}
