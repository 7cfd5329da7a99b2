/** Keeps the connections to a server within their limits: how many they are, how long they do nothing, and what memory they hold. */
import type { Timers } from './ports.js';

export interface ConnectionTableLimits {
  /** Of clients. Members are not counted. */
  readonly connectionsMax: number;
  /** From the moment of connecting until the protocol is spoken. */
  readonly handshakeMs: number;
  /** Without a call. */
  readonly idleMs: number;
  /** Held for all connections together; above it those that are not proven are dropped, then the one that holds most. */
  readonly heldBytesMax: number;
}

export type DropReason = 'connections' | 'handshake' | 'idle' | 'memory';

/** What the table is told about one connection. */
export interface ConnectionEntry {
  readonly isOpen: boolean;
  /** The handshake is done. */
  established(): void;
  /** A client was let in on it, so it no longer makes way for newcomers. Returns false if clients have taken all places. */
  proven(): boolean;
  /** A member was let in on it. It needs no place, and never makes way. */
  provenMember(): void;
  /** Its caller is no longer let in. Unless other calls are open on it, it gives up its place. */
  disproven(): void;
  callBegan(): void;
  callEnded(): void;
  /** So many bytes more are held for it, or fewer. */
  hold(bytes: number): void;
  closed(): void;
}

interface Row {
  heldBytes: number;
  wasRefused: boolean;
  cancelTimer: () => void;
  readonly drop: (reason: DropReason) => void;
}

/** While clients have all places, so many newcomers are heard all the same: only its first call shows that one is a member. */
const newcomersMax = 256;

export class ConnectionTable {
  /** Running totals. */
  readonly dropped: Record<DropReason, number> = { connections: 0, handshake: 0, idle: 0, memory: 0 };
  readonly #limits: ConnectionTableLimits;
  readonly #timers: Timers;
  readonly #rows = new Set<Row>();
  /** The oldest first. It makes way when the table is full, so that strangers cannot lock out members and users. */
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

  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** @param drop ends the connection */
  add(drop: Row['drop']): ConnectionEntry {
    const { connectionsMax, handshakeMs, idleMs } = this.#limits;
    const rows = this.#rows;
    const row: Row = { heldBytes: 0, wasRefused: false, cancelTimer: () => undefined, drop };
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
        this.#clients.delete(row);
      },
      disproven: () => {
        if (calls === 0 && this.#clients.delete(row)) this.#unproven.add(row);
      },
      callBegan: () => count(1),
      callEnded: () => count(-1),
      hold: (bytes) => this.#hold(row, bytes),
      closed: () => this.#remove(row),
    };
  }

  #place(row: Row): boolean {
    if (!this.#unproven.has(row)) return true;
    if (this.#clients.size >= this.#limits.connectionsMax) {
      // Whoever watches for dropped connections wants to hear of this, too.
      if (!row.wasRefused) this.dropped.connections += 1;
      row.wasRefused = true;
      return false;
    }
    this.#unproven.delete(row);
    this.#clients.add(row);
    return true;
  }

  #hold(row: Row, bytes: number): void {
    if (!this.#rows.has(row)) return;
    row.heldBytes += bytes;
    this.#heldBytes += bytes;
    while (this.#heldBytes > this.#limits.heldBytesMax) this.#drop(this.#hoarder(), 'memory');
  }

  /** Strangers first: many that hold little each must not push out a user who reads one large value. */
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
    this.#heldBytes -= row.heldBytes;
    row.cancelTimer();
  }
}
