import type { ClientTransport } from '@kv/client';
import { KvError } from '@kv/errors';
import type { Operation, OperationResult, TicketResponse } from '@kv/proto';

import type { DeliberateBug } from './deliberate-bug.js';
import { changed, changingConnections, deciding, replacing } from './seams.js';

const lowTicket = { rule: 'Two-owner tickets', checker: 'later-wins', profile: 'tickets-races' } as const;

const expiredTicket = { rule: 'Expired tickets', profile: 'key-races' } as const;

/** Bugs in the tickets that a client takes from two owners, and in those that expire. */
export const ticketBugs: readonly DeliberateBug[] = [
  {
    ...lowTicket,
    name: 'ticket-of-one-owner',
    breaks: 'a client takes the ticket of the first owner, even if that of the second is higher',
    composition: deciding({}),
    clientTransport: loweringSecondTickets,
  },
  {
    ...lowTicket,
    name: 'one-member-reserves-twice',
    breaks: 'a client takes the tickets that come from two addresses for those of two members',
    composition: deciding({}),
    clientTransport: namingReplicas((replica, connection) => replica && { ...replica, member: connection }),
  },
  {
    ...lowTicket,
    name: 'suspect-reserves',
    breaks: 'an owner that has lost data gives a client a ticket before it is rebuilt',
    composition: deciding({ reservesAfter: ({ kind }) => kind !== 'unreachable' }),
  },
  {
    ...lowTicket,
    name: 'minority-reserves',
    breaks: 'an owner gives a client a ticket although two owners are no quorum of the key',
    ...replacing({
      file: 'replication/coordinator/local-operations.js',
      code: "checkTwoAreQuorum(context, key, 'not-applied');\n    checkCanWrite(context, 'one', key);\n    const operation",
      instead: "checkCanWrite(context, 'one', key); const operation",
    }),
  },
  {
    name: 'ticket-dropped-after-two-owners',
    breaks: 'a write gets a new version after two owners have not both stored it',
    rule: 'Two-owner tickets',
    checker: 'once',
    profile: 'tickets-races',
    composition: deciding({}),
    clientTransport: droppingTickets,
  },
  {
    name: 'used-ticket-renewed',
    breaks: 'a client replaces an old ticket although an owner may have stored it',
    rule: 'Tickets',
    checker: 'once',
    profile: 'tickets-races',
    composition: deciding({}),
    clientTransport: denyingLostBatches,
  },
  {
    ...expiredTicket,
    name: 'expired-ticket-repeated',
    breaks: 'a client repeats a ticket that has expired, until its time is over',
    checker: 'contention',
    composition: deciding({}),
    clientTransport: changingResults(({ error }) => {
      if (error !== undefined) error.reason = 'unrecognised';
    }),
  },
  {
    ...expiredTicket,
    name: 'void-ticket-acknowledged',
    breaks: 'a write is acknowledged although an update has passed over its ticket',
    checker: 'compare-and-set',
    ...replacing({
      file: 'replication/coordinator/writes/expired-ticket.js',
      code: 'this.#fenced(result)',
      instead:
        "this.#fenced(result.outcome === 'not-applied' ? { outcome: 'applied', receipt: {} } : result)",
    }),
  },
  {
    ...expiredTicket,
    name: 'unmarked-ticket-acknowledged',
    breaks: 'a ticket is acknowledged although its trace has ended at a version without a mark',
    checker: 'compare-and-set',
    profile: 'key-races-without-receipts',
    ...replacing({
      file: 'replication/coordinator/updates/fences.js',
      code: '(await this.#follow(key, forMark, deadlineAtMs)) === undefined',
      instead: 'false',
    }),
  },
  {
    ...expiredTicket,
    name: 'expired-ticket-written-again',
    breaks: 'a write gets a second version although its ticket may have taken effect',
    checker: 'compare-and-set',
    ...replacing({
      file: 'replication/coordinator/writes/expired-ticket.js',
      code: 'this.#fenced(result)',
      instead: "this.#fenced({ outcome: 'not-applied' })",
    }),
  },
];

/** Both owners get the same request object. The ticket of the one that gets it second then loses every comparison. */
function loweringSecondTickets(transport: ClientTransport): ClientTransport {
  const asked = new WeakSet<object>();
  return changingConnections((sound) => ({
    exchange(operations, sink) {
      const areSecond = operations.map(({ ticket }) => ticket?.replicaOnly === true && asked.has(ticket));
      for (const { ticket } of operations) if (ticket !== undefined) asked.add(ticket);
      const onResult: typeof sink.onResult = (index, result) => {
        if (areSecond[index] && result.ticket?.ticket) result.ticket.ticket.timestamp = 0;
        sink.onResult(index, result);
      };
      return sound.exchange(operations, changed(sink, { onResult }));
    },
  }))(transport);
}

/** Makes the client believe that no owner has stored a batch whose connection broke. */
function denyingLostBatches(transport: ClientTransport): ClientTransport {
  return changingConnections((sound) => ({
    exchange(operations, sink) {
      const onFailure: typeof sink.onFailure = ({ code, message }) =>
        sink.onFailure(new KvError(code, message, { outcome: 'not-applied' }));
      return sound.exchange(operations, changed(sink, { onFailure }));
    },
  }))(transport);
}

type Replica = TicketResponse['replica'];

function namingReplicas(
  change: (replica: Replica, connection: number) => Replica,
): (transport: ClientTransport) => ClientTransport {
  return changingResults(({ ticket }, connection) => {
    if (ticket !== undefined) ticket.replica = change(ticket.replica, connection);
  });
}

/** Changes each result before the client sees it. `connection` is a number that no other connection of the client has. */
function changingResults(
  change: (result: OperationResult, connection: number) => void,
): (transport: ClientTransport) => ClientTransport {
  return (transport) => {
    let connections = 0;
    return changingConnections((sound) => {
      const connection = (connections += 1);
      return {
        exchange: (operations, sink) =>
          sound.exchange(
            operations,
            changed(sink, {
              onResult: (index, result) => {
                change(result, connection);
                sink.onResult(index, result);
              },
            }),
          ),
      };
    })(transport);
  };
}

/** Removes the ticket from each write that went to two owners before, so that its coordinator reserves another version. */
function droppingTickets(transport: ClientTransport): ClientTransport {
  const sentToTwo = new Set<string>();
  const dropTicket = (operation: Operation): Operation => {
    const { replicaWrite, put, delete: deletion } = operation;
    if (replicaWrite !== undefined) sentToTwo.add(replicaWrite.operationId.toString('hex'));
    const write = put ?? deletion;
    if (write === undefined || !sentToTwo.has(write.operationId.toString('hex'))) return operation;
    return { ...operation, [put === undefined ? 'delete' : 'put']: { ...write, ticket: undefined } };
  };
  return changingConnections((sound) => ({
    exchange: (operations, sink) => sound.exchange(operations.map(dropTicket), sink),
  }))(transport);
}
