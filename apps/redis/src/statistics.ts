import type { ErrorReply } from './resp/reply.js';

/** The errors that tell of the gateway or its cluster. Scripts can make up other codes, which must not become labels of a metric. */
const countedErrors = 'TRYAGAIN UNKNOWN OOM MISCONF REFUSED CROSSSLOT CORRUPT NOAUTH WRONGPASS NOPERM'.split(
  ' ',
);

/** What the gateway has done since its start. */
export class Statistics {
  commands = 0;
  /** Hits and misses count the reads of one key. */
  hits = 0;
  misses = 0;
  /** These two are as of the last sweep. */
  waitingConnections = 0;
  waitingCommands = 0;
  readonly errors = new Map(countedErrors.map((code) => [code, 0]));

  countError({ error }: ErrorReply): void {
    const code = error.split(' ', 1)[0]!;
    const count = this.errors.get(code);
    if (count !== undefined) this.errors.set(code, count + 1);
  }
}
