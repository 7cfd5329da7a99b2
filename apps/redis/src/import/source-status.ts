import { type Connection, Refusal } from './connection.js';

/** What the source says about itself. A figure is undefined if the source hides it. */
export interface SourceStatus {
  /** The text of INFO, unless the source refuses that command. */
  readonly info: string | undefined;
  /** Changes when the process restarts, takes another role, or gets the data of another primary. */
  readonly identity: string | undefined;
  readonly link: 'primary' | 'up' | 'down' | 'unknown';
  readonly isLoading: boolean;
  /** The memory that is left below `maxmemory`. It is infinite if the source has no such limit. */
  readonly freeBytes: number | undefined;
  readonly evictedKeys: number | undefined;
}

/** The commands that tell a status, of which each tells less than the one before it. Every user may run HELLO. */
const statusCommands = [['info'], ['role'], ['hello', 2]] as const;

/** Reads the status again and again. A refused command is not repeated, because the source logs each refusal. */
export class StatusReader {
  #refusedCommands = 0;

  async read(connection: Connection): Promise<SourceStatus> {
    for (const command of statusCommands.slice(this.#refusedCommands)) {
      const [reply] = await connection.send([command]);
      if (reply instanceof Refusal) this.#refusedCommands += 1;
      else return command[0] === 'info' ? statusOfInfo(String(reply)) : statusOfRole(String(reply));
    }
    return statusOfRole('');
  }
}

function statusOfInfo(info: string): SourceStatus {
  const text = (name: string) => new RegExp(`^${name}:(\\w+)`, 'm').exec(info)?.[1];
  const figure = (name: string) => (text(name) === undefined ? undefined : Number(text(name)));
  const runId = text('run_id');
  const limitBytes = figure('maxmemory');
  const usedBytes = figure('used_memory');
  const isReplica = /^(slave|replica)$/.test(text('role') ?? '');
  const freeBytes =
    limitBytes === undefined || usedBytes === undefined
      ? undefined
      : limitBytes - usedBytes + (figure('mem_not_counted_for_evict') ?? 0);
  return {
    info,
    identity: runId && `${runId} ${isReplica ? text('master_replid') : 'primary'}`,
    link: !isReplica ? 'primary' : text('master_link_status') === 'up' ? 'up' : 'down',
    isLoading: text('loading') === '1',
    freeBytes: limitBytes === 0 ? Infinity : freeBytes,
    evictedKeys: figure('evicted_keys'),
  };
}

/** Takes the reply to ROLE or HELLO, with commas between its items. Only ROLE gives the state of a replica's link. */
function statusOfRole(reply: string): SourceStatus {
  let link: SourceStatus['link'] = reply.includes(',role,replica') ? 'unknown' : 'primary';
  if (/^(slave|replica),/.test(reply)) link = reply.includes(',connected,') ? 'up' : 'down';
  return {
    info: undefined,
    identity: undefined,
    link,
    isLoading: false,
    freeBytes: undefined,
    evictedKeys: undefined,
  };
}
