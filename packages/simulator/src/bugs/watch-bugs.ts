import type { ClientConnection, ClientTransport } from '@kv/client';
import type { NodeComposition, NodeWatchesPorts } from '@kv/node';
import type { WatchResponse } from '@kv/proto';
import type { Coordinator } from '@kv/replication';
import type { ApplyOptions } from '@kv/storage';

import { latin1 } from '../disk/record-scan.js';
import type { DeliberateBug } from './deliberate-bug.js';
import { pingingAQuorum, pingingPastNotices, reconnectingQuietly, subscribingLate } from './notice-bugs.js';
import { changed, changingConnections, storing } from './seams.js';

const common = { checker: 'watch-marks', profile: 'watch-races' } as const;

/** Bugs in the nodes that serve watches, the owners that send notices, and the clients that follow them. */
export const watchBugs: readonly DeliberateBug[] = [
  {
    ...common,
    name: 'listed-before-subscribing',
    breaks: 'a watch lists its keys before the owners have its subscription, and misses a write in between',
    rule: 'Notices',
    composition: asking(subscribingLate),
  },
  {
    ...common,
    name: 'no-notice-of-a-repair',
    breaks: 'an owner gives no notice of a record that it gets by repair or merge',
    rule: 'Notices',
    composition: noticing((applying) => applying?.isRepair !== true),
  },
  {
    ...common,
    name: 'no-notice-of-an-expiry',
    breaks: 'an owner gives no notice when it drops an expired value or purges a record',
    rule: 'Notices',
    composition: noticing((applying) => applying !== undefined),
  },
  {
    ...common,
    name: 'notice-delivered-unconfirmed',
    breaks: 'a watch reports a value that only one owner holds, and a later event takes it back',
    rule: 'Notices',
    checker: 'watch-events',
    composition: reading((reader, { coordinator }) => ({
      ...reader,
      get: (key) => coordinator.get({ key, consistency: 'one' }),
    })),
  },
  {
    ...common,
    name: 'noted-key-cleared-after-its-read',
    breaks: 'a notice that arrives while its key is being read is lost',
    rule: 'Watch reads',
    composition: watching(deafWhileReading),
  },
  {
    ...common,
    name: 'read-among-non-sources',
    breaks: 'a read for a watch counts the reply of an owner that gives it no notices',
    rule: 'Watch reads',
    composition: reading((reader, { coordinator }) => ({
      ...reader,
      get: (key) => coordinator.get({ key, consistency: 'quorum' }),
    })),
  },
  {
    ...common,
    name: 'mark-after-a-quorum',
    breaks: 'a mark is sent when only two of three sources have answered their pings',
    rule: 'Marks',
    composition: asking(pingingAQuorum),
  },
  {
    ...common,
    name: 'mark-ahead-of-notices',
    breaks: 'the answer to a ping overtakes the notices of what the owner had stored',
    rule: 'Marks',
    composition: asking(pingingPastNotices),
  },
  {
    ...common,
    name: 'source-reconnected-quietly',
    breaks: 'a broken stream of notices is opened again, and the watches go on as if nothing were missing',
    rule: 'Watch sources',
    composition: asking(reconnectingQuietly),
  },
  {
    ...common,
    name: 'source-lost-without-reconciling',
    breaks: 'marks go on without a lost source, although the others have not been repaired since',
    rule: 'Watch sources',
    composition: reading((reader) => ({
      ...reader,
      reconcile: () => (reader.hasQuorum() ? Promise.resolve() : reader.reconcile()),
    })),
  },
  {
    ...common,
    name: 'unnamed-keys-kept',
    breaks: 'a client keeps the keys that a new call does not name, so it misses the deletes of a gap',
    rule: 'Gaps',
    composition: () => ({}),
    clientTransport: keepingUnnamedKeys,
  },
];

function watching(change: (ports: NodeWatchesPorts) => Partial<NodeWatchesPorts>): () => NodeComposition {
  return () => ({ watchesPorts: (ports) => ({ ...ports, ...change(ports) }) });
}

function asking(ask: (ports: NodeWatchesPorts) => NodeWatchesPorts['askForNotices']): () => NodeComposition {
  return watching((ports) => ({ askForNotices: ask(ports) }));
}

type Reader = ReturnType<Coordinator['readerAmong']>;

function reading(change: (reader: Reader, ports: NodeWatchesPorts) => Reader): () => NodeComposition {
  return watching((ports) => ({ coordinator: withReaders(ports, (reader) => change(reader, ports)) }));
}

function withReaders({ coordinator }: NodeWatchesPorts, change: (reader: Reader) => Reader): Coordinator {
  return changed(coordinator, { readerAmong: (...given) => change(coordinator.readerAmong(...given)) });
}

/**
 * @param tells Decides whether to send a notice. It gets the options of the `apply` that changes the key, or
 * undefined if the engine changes the key by itself.
 */
function noticing(tells: (applying: ApplyOptions | undefined) => boolean): () => NodeComposition {
  return storing((engine) => {
    let applying: ApplyOptions | undefined;
    return {
      apply: (records, options) => {
        applying = options ?? {};
        try {
          return engine.apply(records, options);
        } finally {
          applying = undefined;
        }
      },
      listen: (selector, listener) =>
        engine.listen(selector, (key) => {
          if (tells(applying)) listener(key);
        }),
    };
  });
}

function deafWhileReading(ports: NodeWatchesPorts): Partial<NodeWatchesPorts> {
  const beingRead = new Set<string>();
  return {
    coordinator: withReaders(ports, (reader) => ({
      ...reader,
      get: (key) => {
        beingRead.add(latin1(key));
        return reader.get(key).finally(() => beingRead.delete(latin1(key)));
      },
    })),
    askForNotices: async (...asked) => {
      const reply = await ports.askForNotices(...asked);
      return { ...reply, keys: reply.keys.filter((key) => !beingRead.has(key)) };
    },
  };
}

type Watch = NonNullable<ClientConnection['watch']>;
type Entries = Map<string, WatchResponse['entries'][number]>;

/** Adds to the first mark of each call the entries that earlier calls named, and this one did not. */
function keepingUnnamedKeys(transport: ClientTransport): ClientTransport {
  const bySelector = new Map<string, Entries>();
  const keeping = (watch: Watch): Watch =>
    async function* (request, options) {
      const selector = JSON.stringify(request);
      const known = bySelector.get(selector) ?? (new Map() as Entries);
      bySelector.set(selector, known);
      const unnamed = new Map(known);
      for await (const page of watch(request, options)) {
        for (const entry of page.entries) known.set(latin1(entry.key), entry);
        for (const key of page.gone) known.delete(latin1(key));
        for (const key of [...page.entries.map(({ key }) => key), ...page.gone]) unnamed.delete(latin1(key));
        yield page.syncedAtMs === 0 ? page : { ...page, entries: [...page.entries, ...unnamed.values()] };
        if (page.syncedAtMs !== 0) unnamed.clear();
      }
    };
  return changingConnections((sound) => ({ watch: keeping(sound.watch!.bind(sound)) }))(transport);
}
