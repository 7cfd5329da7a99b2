import { CommandError } from '../resp/errors.js';
import { checkValueBytes, type Entry, storedString, stringOf } from '../values/value.js';
import { numberOf, sliceOf, type Words } from './arguments.js';
import { costly, type KeyCommands, reader, type Scope, writer } from './command.js';
import { hints, type Outcome, type Plan } from './step.js';

export const substringCommands: KeyCommands = {
  append: writer(3, append),
  getrange: reader(4, getrange),
  setrange: writer(4, setrange),
};

const empty = new Uint8Array(0);

function append(words: Words, scope: Scope): Plan {
  return costly(words[1], hints.changes, scope, (entry) =>
    overwrite(entry, stringOf(entry)?.length ?? 0, words[2]!),
  );
}

function getrange(words: Words, scope: Scope): Plan {
  const start = numberOf(words[2]);
  const stop = numberOf(words[3]);
  return costly(words[1], hints.reads, scope, (entry) => {
    const string = stringOf(entry) ?? empty;
    if (stop < 0 && start < 0 && start > stop) return { reply: empty, entry };
    // Unlike a range of a list, one that ends before the string has its first byte.
    const bounds = sliceOf(start, Math.max(stop, -string.length), string.length);
    return { reply: string.subarray(...bounds), entry };
  });
}

function setrange(words: Words, scope: Scope): Plan {
  const offset = numberOf(words[2]);
  if (offset < 0) throw new CommandError('ERR offset is out of range');
  const part = words[3]!;
  return costly(words[1], hints.changes, scope, (entry) =>
    part.length === 0 ? { reply: stringOf(entry)?.length ?? 0, entry } : overwrite(entry, offset, part),
  );
}

function overwrite(entry: Entry | undefined, offset: number, part: Buffer): Outcome {
  const before = stringOf(entry) ?? empty;
  const length = Math.max(before.length, offset + part.length);
  checkValueBytes(length);
  const after = Buffer.concat([before], length);
  after.set(part, offset);
  return { reply: length, entry: { value: storedString(after), expiresAtMs: entry?.expiresAtMs } };
}
