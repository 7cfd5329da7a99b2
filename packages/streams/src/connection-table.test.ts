import { describe, expect, it } from '@jest/globals';
import { createManualClock, createManualTimers } from '@kv/testing';

import { ConnectionTable } from './connection-table.js';

function setUp({ allowanceBytes = 0 } = {}) {
  const timers = createManualTimers(createManualClock());
  const table = new ConnectionTable(
    { connectionsMax: 3, handshakeMs: 10, idleMs: 100, heldBytesMax: 1_000, allowanceBytes },
    { timers },
  );
  const dropped: string[] = [];
  const add = (name: string) => table.add((reason) => dropped.push(`${name}: ${reason}`));
  return { timers, table, dropped, add };
}

describe('connections to a server', () => {
  it('are dropped without a handshake or without a call, and never during a call', () => {
    const { timers, dropped, add } = setUp();
    add('mute');
    add('idle').established();
    const busy = add('busy');
    busy.callBegan();
    timers.advance(1_000);
    expect(dropped).toEqual(['mute: handshake', 'idle: idle']);
    busy.callEnded();
    timers.advance(100);
    expect(dropped.at(-1)).toBe('busy: idle');
  });

  it('are dropped for a newcomer only until their caller is admitted', () => {
    const { dropped, add } = setUp();
    add('user').proven();
    add('stranger');
    for (const name of ['second', 'third', 'fourth']) add(name);
    expect(dropped).toEqual(['stranger: connections']);
  });

  it('are admitted for members, and refused for clients, once connectionsMax is reached', () => {
    const { table, dropped, add } = setUp();
    const [first] = [1, 2, 3].map(() => add('client')).filter((client) => client.proven());
    const late = add('late');
    expect([late.proven(), late.proven(), table.dropped.connections]).toEqual([false, false, 1]);
    for (let members = 0; members < 5; members += 1) add('member').provenMember();
    expect(dropped).toEqual([]);
    first!.closed();
    expect(late.proven()).toBe(true);
  });

  it('stop counting towards connectionsMax when their caller is refused, unless another call is open', () => {
    const { add } = setUp();
    const [removed, shared] = [1, 2, 3].map(() => add('client')).filter((client) => client.proven());
    shared!.callBegan();
    shared!.disproven();
    expect(add('late').proven()).toBe(false);
    removed!.disproven();
    expect(add('late').proven()).toBe(true);
  });

  it('are dropped when memory runs out: unauthenticated ones first, and then the one that holds most', () => {
    const { table, dropped, add } = setUp();
    const [modest, hoarder] = [add('modest'), add('hoarder')];
    for (const user of [modest, hoarder]) user.proven();
    add('stranger').hold(1);
    hoarder.hold(990);
    modest.hold(20);
    hoarder.hold(-990);
    hoarder.closed();
    expect(dropped).toEqual(['stranger: memory', 'hoarder: memory']);
    expect([table.size, table.heldBytes]).toEqual([1, 20]);
  });

  it('have an allowance of memory only while they count towards connectionsMax', () => {
    const { table, add } = setUp({ allowanceBytes: 100 });
    const connection = add('client');
    const steps = [
      () => connection.hold(130),
      () => connection.proven(),
      () => connection.hold(-50),
      () => connection.disproven(),
      () => connection.proven(),
      () => connection.provenMember(),
      () => connection.closed(),
    ];
    const counted = steps.map((step) => {
      step();
      return table.heldBytes;
    });
    expect(counted).toEqual([130, 30, 0, 80, 0, 80, 0]);
  });
});
