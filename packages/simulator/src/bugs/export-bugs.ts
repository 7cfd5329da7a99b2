import type { NodeComposition } from '@kv/node';
import type { ExportPorts, ImageRequests, ImagesPorts } from '@kv/replication';

import type { DeliberateBug } from './deliberate-bug.js';
import { changed } from './seams.js';

const caught = { checker: 'exports', profile: 'exports-races' } as const;

/** This is longer than a pause or a scripted export, and shorter than the life of an idle image. */
const briefMs = 1_000;

/** Bugs in how an export takes its moment and reads the images. */
export const exportBugs: readonly DeliberateBug[] = [
  {
    name: 'image-without-pause',
    breaks: 'a member goes on answering after it has made its image',
    rule: 'Pause',
    ...caught,
    composition: imaging(() => ({ pause: { isOn: false, begin: () => () => undefined } })),
  },
  {
    name: 'lapsed-pause-counts',
    breaks: 'a member keeps its image when its pause ends by itself',
    rule: 'Pause',
    ...caught,
    composition: imaging(({ pause, timers }) => {
      let endPause: () => void;
      return {
        pause: changed(pause, { begin: () => (endPause = pause.begin()) }),
        timers: changed(timers, {
          after: (delayMs, drop) => timers.after(delayMs, delayMs < briefMs ? endPause : drop),
        }),
      };
    }),
  },
  {
    name: 'outdated-image-counts',
    breaks: 'an image counts although another member knows a newer incarnation of its owner',
    rule: 'Pause',
    ...caught,
    composition: exporting(({ decisions }) => ({
      decisions: { ...decisions, countsIncarnation: () => true },
    })),
  },
  {
    name: 'one-image-suffices',
    breaks: 'an export reads each partition from one owner',
    rule: 'Pause',
    ...caught,
    composition: exporting(({ view }) => ({ view: () => ({ ...view(), replicationFactor: 1 }) })),
  },
  {
    name: 'quorum-of-images-varies',
    breaks: 'every second intent is resolved by another quorum of images',
    rule: 'Images',
    ...caught,
    composition: exporting(varyingQuorum),
  },
  {
    name: 'exported-intents-are-old',
    breaks: 'an export shows the old entry of every intent',
    rule: 'Images',
    ...caught,
    composition: withEveryStatus({ isCommitted: false }),
  },
  {
    name: 'exported-intents-are-new',
    breaks: 'an export shows the new entry of every intent',
    rule: 'Images',
    ...caught,
    composition: withEveryStatus({ isCommitted: true }),
  },
];

function imaging(change: (sound: ImagesPorts) => Partial<ImagesPorts>): () => NodeComposition {
  return () => ({ imagesPorts: (sound) => ({ ...sound, ...change(sound) }) });
}

function exporting(change: (sound: ExportPorts) => Partial<ExportPorts>): () => NodeComposition {
  return () => ({ exportPorts: (sound) => ({ ...sound, ...change(sound) }) });
}

/** Keeps the image that the export does not need, and reads every second status there instead of in the node's own image. */
function varyingQuorum({ ask, view, timers }: ExportPorts): Partial<ExportPorts> {
  let spare: { readonly member: number; readonly image: number } | undefined;
  let reads = 0;
  return {
    ask: async (member, name, request, timeoutMs) => {
      const { image, dropsImage, transaction } = request as ImageRequests['resume'] &
        ImageRequests['readImage'];
      if (name === 'pause') spare = undefined;
      if (dropsImage) {
        spare = { member, image };
        await new Promise<void>((resolve) => timers.after(briefMs, resolve));
      }
      const isOwnStatus = transaction !== undefined && member === view().placement.self;
      if (isOwnStatus) reads += 1;
      return isOwnStatus && reads % 2 === 0 && spare !== undefined
        ? ask(spare.member, name, { ...request, image: spare.image }, timeoutMs)
        : ask(member, name, request, timeoutMs);
    },
  };
}

function withEveryStatus({ isCommitted }: { readonly isCommitted: boolean }): () => NodeComposition {
  return exporting(({ ask }) => ({
    ask: async (...call) => ({ ...(await ask(...call)), status: { timestamp: 1, node: 1, isCommitted } }),
  }));
}
