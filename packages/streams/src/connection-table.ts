/** Keeps a server's connections within their limits on number, idle time and memory. */
import type { Timers } from './ports.js';

export interface ConnectionTableLimits {
  /** The most connections of clients. Members are not counted. */
  readonly connectionsMax: number;
  /** The time limit from connecting until the peer speaks the protocol. */
  readonly handshakeMs: number;
  /** How long a connection may stay open without a call. */
  readonly idleMs: number;
  /**
   * The most memory that all connections hold together. Above it unproven connections are dropped first, then the one that holds
   * most.
   */
  readonly heldBytesMax: number;
  /**
   * The memory of each admitted client that does not count towards `heldBytesMax`, since `connectionsMax`
   * bounds it.
   */
  readonly allowanceBytes?: number;
}

export type DropReason = 'connections' | 'handshake' | 'idle' | 'memory';

/** The handle through which the server reports one connection's events to the table. */
export interface ConnectionEntry {
  readonly isOpen: boolean;
  /** Reports that the handshake is done. */
  established(): void;
  /**
   * Reports an admitted client, whose connection is then no longer dropped for newcomers. Returns false if `connectionsMax` is
   * reached.
   */
  proven(): boolean;
  /**
   * Reports an authenticated member. Its connection does not count towards `connectionsMax`, and is never dropped for newcomers.
   */
  provenMember(): void;
  /** Reports that the caller is no longer admitted. Unless it has other calls open, the connection counts as unproven again. */
  disproven(): void;
  callBegan(): void;
  callEnded(): void;
  /** Returns whether all connections hold so much that no further large request should be read. */
  isMemoryShort(): boolean;
  /** Adds to the bytes that are held for the connection. A negative number frees them. */
  hold(bytes: number): void;
  closed(): void;
}

interface Row {
  heldBytes: number;
  /** The part of `heldBytes` that counts towards the limit. */
  countedBytes: number;
  wasRefused: boolean;
  cancelTimer: () => void;
  readonly drop: (reason: DropReason) => void;
}

/**
 * This many new connections are accepted even when `connectionsMax` is reached, because only its first call identifies a member.
 */
const newcomersMax = 256;

/** Large requests leave the rest of `heldBytesMax` to small ones and to answers, so that they get no connection dropped. */
const shortShare = 3 / 4;

/** Returns the largest `connectionsMax` at which the clients, their frame sockets and the newcomers fit into this many sockets. */
export function connectionsWithin(socketsMax: number): number {
  return Math.floor(Math.max(socketsMax / 3, (socketsMax - newcomersMax) / 2));
}

export class ConnectionTable {
  /** How many connections were dropped so far, by reason. */
  readonly dropped: Record<DropReason, number> = { connections: 0, handshake: 0, idle: 0, memory: 0 };
  readonly #limits: ConnectionTableLimits;
  readonly #timers: Timers;
  readonly #rows = new Set<Row>();
  /**
   * The connections without an admitted call, oldest first. The oldest is dropped when the table is full, so that unauthenticated
   * clients cannot lock out members and users.
   */
  readonly #unproven = new Set<Row>();
  readonly #clients = new Set<Row>();
  #heldBytes = 0;

  constructor(limits: ConnectionTableLimits, { timers }: { readonly timers: Timers }) {
    this.#limits = limits;
    this.#timers = timers;
  }

  get size(): number {
    return this.#rows.size;
  }

  /** The memory that counts towards `heldBytesMax`. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** @param drop Ends the connection when the table drops it. */
  add(drop: Row['drop']): ConnectionEntry {
    const { connectionsMax, handshakeMs, idleMs } = this.#limits;
    const rows = this.#rows;
    const row: Row = { heldBytes: 0, countedBytes: 0, wasRefused: false, cancelTimer: () => undefined, drop };
    rows.add(row);
    this.#unproven.add(row);
    this.#dropAfter(row, handshakeMs, 'handshake');
    const room = Math.max(connectionsMax - this.#clients.size, Math.min(connectionsMax, newcomersMax));
    const [oldest = row] = this.#unproven;
    if (this.#unproven.size > room) this.#drop(oldest, 'connections');
    let calls = 0;
    const count = (more: number): void => {
      calls += more;
      if (calls === 0) this.#dropAfter(row, idleMs, 'idle');
      else row.cancelTimer();
    };
    return {
      get isOpen() {
        return rows.has(row);
      },
      established: () => count(0),
      proven: () => this.#place(row),
      provenMember: () => {
        this.#unproven.delete(row);
        if (this.#clients.delete(row)) this.#recount(row);
      },
      disproven: () => {
        if (calls > 0 || !this.#clients.delete(row)) return;
        this.#unproven.add(row);
        this.#recount(row);
      },
      callBegan: () => count(1),
      callEnded: () => count(-1),
      isMemoryShort: () => this.#heldBytes > shortShare * this.#limits.heldBytesMax,
      hold: (bytes) => this.#hold(row, bytes),
      closed: () => this.#remove(row),
    };
  }

  #place(row: Row): boolean {
    if (!this.#unproven.has(row)) return true;
    if (this.#clients.size >= this.#limits.connectionsMax) {
      // A refusal counts as a drop, once per connection, so that monitoring sees it too.
      if (!row.wasRefused) this.dropped.connections += 1;
      row.wasRefused = true;
      return false;
    }
    this.#unproven.delete(row);
    this.#clients.add(row);
    this.#recount(row);
    return true;
  }

  #hold(row: Row, bytes: number): void {
    if (!this.#rows.has(row)) return;
    row.heldBytes += bytes;
    this.#recount(row);
  }

  #recount(row: Row): void {
    const allowanceBytes = this.#clients.has(row) ? (this.#limits.allowanceBytes ?? 0) : 0;
    const countedBytes = Math.max(0, row.heldBytes - allowanceBytes);
    this.#heldBytes += countedBytes - row.countedBytes;
    row.countedBytes = countedBytes;
    while (this.#heldBytes > this.#limits.heldBytesMax) this.#drop(this.#hoarder(), 'memory');
  }

  /**
   * Chooses the connection to drop for memory. Unproven ones go first, so that many small ones cannot push out a user who reads
   * one large value.
   */
  #hoarder(): Row {
    for (const row of this.#unproven) if (row.heldBytes > 0) return row;
    return [...this.#rows].reduce((most, row) => (row.heldBytes > most.heldBytes ? row : most));
  }

  #dropAfter(row: Row, delayMs: number, reason: DropReason): void {
    row.cancelTimer();
    if (this.#rows.has(row)) row.cancelTimer = this.#timers.after(delayMs, () => this.#drop(row, reason));
  }

  #drop(row: Row, reason: DropReason): void {
    this.#remove(row);
    this.dropped[reason] += 1;
    row.drop(reason);
  }

  #remove(row: Row): void {
    if (!this.#rows.delete(row)) return;
    this.#unproven.delete(row);
    this.#clients.delete(row);
    this.#heldBytes -= row.countedBytes;
    row.cancelTimer();
  }
}
