import { zeroTimestamp } from '@kv/hlc';
import type { FenceResponse, OperationResult } from '@kv/proto';
import { type Decisions, soundDecisions, type Update } from '@kv/replication';

import type { DeliberateBug } from './deliberate-bug.js';
import { changed, changingConnections, deciding } from './seams.js';

const { receiptsOf, waitsForIntent } = soundDecisions;
const needlessDoubt = { checker: 'available', profile: 'outcomes' } as const;
const appliedTwice = { checker: 'compare-and-set', profile: 'outcomes' } as const;

/** Bugs in finding out what became of an attempt whose answer was lost. */
export const receiptBugs: readonly DeliberateBug[] = [
  {
    name: 'one-receipt-for-a-batch',
    breaks: 'only the last change of a batch has a receipt, so a trace cannot pass the others',
    rule: 'Receipts',
    ...needlessDoubt,
    composition: deciding({ receiptsOf: (changes) => receiptsOf(changes).slice(-1) }),
  },
  {
    name: 'parent-is-the-base',
    breaks:
      'all receipts of a batch name its base as their parent, so a trace skips an update, which counts twice',
    rule: 'Receipts',
    ...appliedTwice,
    composition: changingReceipts((receipt, _, [first]) => ({ ...receipt, parent: first!.parent })),
  },
  {
    name: 'absence-has-no-parent',
    breaks:
      'the receipt of an update that found no value names no parent, so a delete or an expiry hides an attempt',
    rule: 'Receipts',
    ...appliedTwice,
    composition: changingReceipts((receipt) =>
      receipt.hadValue ? receipt : { ...receipt, parent: { timestamp: zeroTimestamp, node: 0 } },
    ),
  },
  {
    name: 'touch-without-receipt',
    breaks: 'a touch has no receipt, so a trace cannot pass it',
    rule: 'Receipts',
    ...needlessDoubt,
    composition: withoutReceiptsOf('touch'),
  },
  {
    name: 'touch-is-repeated',
    breaks: 'a client repeats a touch whose outcome is unknown, whatever its fence has found',
    rule: 'Update retries',
    ...appliedTwice,
    ...changingFences((fence, isOfTouch) =>
      isOfTouch ? { serverTime: fence.serverTime, notApplied: true } : fence,
    ),
  },
  {
    name: 'receipts-stay-at-home',
    breaks: 'receipts do not travel with their records, so they die with their coordinator',
    rule: 'Receipts',
    ...needlessDoubt,
    composition: () => ({
      coordinated: (view) => ({
        ...view,
        replica: (member) => {
          const sound = view.replica(member);
          return (
            sound &&
            changed(sound, {
              write: (request, receiver) => sound.write({ ...request, receipts: undefined }, receiver),
            })
          );
        },
      }),
    }),
  },
  {
    name: 'fence-always-clears',
    breaks: 'a client repeats an update after its fence, though the key was written between its bounds',
    rule: 'Fences',
    ...appliedTwice,
    ...changingFences(({ serverTime }) => ({ serverTime, notApplied: true })),
  },
  {
    name: 'gap-means-not-applied',
    breaks: 'a client repeats an update whose trace has ended at a version without a receipt',
    rule: 'Tracing',
    checker: 'compare-and-set',
    profile: 'outcomes-without-receipts',
    ...changingFences((fence) => ({ ...fence, notApplied: fence.version === undefined })),
  },
  {
    name: 'prepare-without-receipt',
    breaks: 'the writes of a commit have no receipts, so its outcome stays unknown',
    rule: 'Commit fences',
    ...needlessDoubt,
    composition: withoutReceiptsOf('prepare'),
  },
  {
    name: 'fence-passes-intent',
    breaks: 'a fence finds the old entry of a transaction that has committed, so that transaction runs twice',
    rule: 'Commit fences',
    checker: 'serial-order',
    profile: 'outcomes',
    composition: deciding({
      waitsForIntent: (update, state) => !('isFence' in update) && waitsForIntent(update, state),
    }),
  },
];

type Receipt = ReturnType<Decisions['receiptsOf']>[number];

function changingReceipts(
  change: (receipt: Receipt, index: number, all: Receipt[]) => Receipt,
): DeliberateBug['composition'] {
  return deciding({ receiptsOf: (changes) => receiptsOf(changes).map(change) });
}

function withoutReceiptsOf(kind: Update['kind']): DeliberateBug['composition'] {
  return deciding({
    receiptsOf: (changes) => receiptsOf(changes.filter(({ caller }) => caller.request.update.kind !== kind)),
  });
}

function changingFences(
  change: (fence: FenceResponse, isOfTouch: boolean) => FenceResponse,
): Pick<DeliberateBug, 'composition' | 'clientTransport'> {
  const idsOfTouches = new WeakSet<Buffer>();
  return {
    composition: () => ({}),
    clientTransport: changingConnections((sound) => ({
      exchange: (operations, sink) => {
        for (const { touch } of operations) if (touch?.operationId) idsOfTouches.add(touch.operationId);
        const onResult = (index: number, { fence, ...result }: OperationResult): void => {
          const isOfTouch = idsOfTouches.has(operations[index]!.fence?.operationId as Buffer);
          sink.onResult(index, { ...result, fence: fence && change(fence, isOfTouch) });
        };
        return sound.exchange(operations, changed(sink, { onResult }));
      },
    })),
  };
}
