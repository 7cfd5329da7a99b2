/** Converts pages, digests and reports to and from their wire messages. The two directions stand beside each other. */
import { KvError } from '@kv/errors';
import { zeroTimestamp } from '@kv/hlc';
import type {
  CompareResponse,
  DigestResponse,
  OpenPromises as OpenPromisesMessage,
  ReadRangeResponse,
  ReplyHeader,
  RoundResponse,
  ScanPartitionResponse,
} from '@kv/proto/internal';
import {
  type CompareReply,
  type DigestReply,
  type OpenPromises,
  PageOfBytes,
  type PartitionDigest,
  type ReplyFacts,
  type Report,
  type ScanReply,
} from '@kv/replication';
import { readRecordHead, recordHeadBytes } from '@kv/storage';

import { fromDirectory, toDirectory } from './directory-messages.js';
import { fromKeys, toKeys } from './key-column.js';
import { checkedTimestamp } from './message-header.js';
import { refusal } from './refusal.js';
import { asBuffer, noBytes } from './wire-bytes.js';

export function fromScanReply(reply: ScanReply, header: ReplyHeader): ScanPartitionResponse {
  switch (reply.kind) {
    case 'page': {
      const records = asBuffer(reply.bytes ?? Buffer.concat(reply.records.map(({ bytes }) => bytes)));
      return {
        header,
        records,
        more: reply.more,
        purgeFloor: reply.purgedBelow ?? zeroTimestamp,
        refusal: '',
        suspect: reply.suspect ?? false,
        lastHash: reply.lastHash,
        openPromises: fromOpenPromises(reply),
      };
    }
    case 'refused':
      return {
        header,
        records: noBytes,
        more: false,
        purgeFloor: zeroTimestamp,
        refusal: reply.code,
        suspect: false,
      };
  }
}

export function toScanReply(response: ScanPartitionResponse, facts: ReplyFacts): ScanReply {
  if (response.refusal !== '') return { ...facts, ...refusal(response.refusal) };
  const { records, more, suspect, lastHash } = response;
  const purgedBelow = checkedTimestamp(response.purgeFloor);
  const openPromises = toOpenPromises(response);
  return new PageOfBytes(records, { more, suspect, purgedBelow, openPromises, lastHash }, facts);
}

export function fromRangeReply(reply: ScanReply, header: ReplyHeader): ReadRangeResponse {
  switch (reply.kind) {
    case 'page': {
      const { bytes = noBytes, more, suspects = [] } = reply;
      return {
        header,
        records: asBuffer(bytes),
        more,
        suspectPartitions: [...suspects],
        refusal: '',
        openPromises: fromOpenPromises(reply),
      };
    }
    case 'refused':
      return {
        header,
        records: noBytes,
        more: false,
        suspectPartitions: [],
        refusal: reply.code,
        isSorting: reply.isSorting,
      };
  }
}

export function toRangeReply(response: ReadRangeResponse, facts: ReplyFacts): ScanReply {
  if (response.refusal !== '')
    return { ...facts, ...refusal(response.refusal), isSorting: response.isSorting };
  const { records, more, suspectPartitions: suspects } = response;
  return new PageOfBytes(records, { more, suspects, openPromises: toOpenPromises(response) }, facts);
}

function fromOpenPromises({
  openPromises,
}: ScanReply & { readonly kind: 'page' }): OpenPromisesMessage | undefined {
  return openPromises && { keys: fromKeys(openPromises.keys), more: openPromises.more };
}

function toOpenPromises({
  openPromises,
}: ScanPartitionResponse | ReadRangeResponse): OpenPromises | undefined {
  return openPromises && { keys: toKeys(openPromises.keys), more: openPromises.more };
}

export function fromDigestReply(reply: DigestReply, header: ReplyHeader): DigestResponse {
  if (reply.kind === 'refused') {
    throw new KvError(reply.code, 'this node refused to send its digests', { outcome: 'not-applied' });
  }
  const digests = reply.digests.map((digest) =>
    digest.kind === 'refused'
      ? { words: noBytes, suspect: false, purgeFloor: zeroTimestamp, refusal: digest.code }
      : {
          words: fromWords(digest.words),
          suspect: digest.suspect,
          isDamaged: digest.isDamaged,
          hasLostDisk: digest.hasLostDisk,
          purgeFloor: digest.purgedBelow,
          refusal: '',
          hasPromises: digest.hasPromises === true || undefined,
        },
  );
  return { header, digests, directory: reply.directory && fromDirectory(reply.directory) };
}

export function toDigestReply(response: DigestResponse, facts: ReplyFacts): DigestReply {
  const digests = response.digests.map((digest): PartitionDigest => {
    if (digest.refusal !== '') return refusal(digest.refusal);
    const purgedBelow = checkedTimestamp(digest.purgeFloor);
    const { suspect, isDamaged, hasLostDisk, hasPromises } = digest;
    const words = toWords(digest.words);
    return { kind: 'digest', words, suspect, isDamaged, hasLostDisk, purgedBelow, hasPromises };
  });
  const directory = response.directory && toDirectory(response.directory);
  return { ...facts, kind: 'digests', digests, directory };
}

export function fromCompareReply(reply: CompareReply, header: ReplyHeader): CompareResponse {
  if (reply.kind === 'refused')
    throw new KvError(reply.code, 'this node refused to compare its records', { outcome: 'not-applied' });
  const keys = fromKeys(reply.held.map(({ key }) => key));
  const heads = Buffer.concat(reply.held.map(({ head }) => head.bytes));
  return { header, leaves: [...reply.leaves], keys, heads };
}

export function toCompareReply({ leaves, keys, heads }: CompareResponse, facts: ReplyFacts): CompareReply {
  const held = toKeys(keys).map((key, index) => ({
    key,
    head: readRecordHead(heads.subarray(index * recordHeadBytes, (index + 1) * recordHeadBytes)),
  }));
  return { ...facts, kind: 'differences', leaves, held };
}

export function fromReport(report: Report, header: ReplyHeader): RoundResponse {
  return {
    header,
    floor: report.floor,
    incarnations: [...report.incarnations],
    below: fromWords(report.below),
    newerKeys: fromWords(report.newerKeys),
    suspectPartitions: [...report.suspects],
    absent: [...report.absent],
  };
}

export function toReport(response: RoundResponse): Report {
  return {
    floor: checkedTimestamp(response.floor),
    incarnations: response.incarnations,
    below: toWords(response.below),
    newerKeys: toWords(response.newerKeys),
    suspects: new Set(response.suspectPartitions),
    absent: response.absent,
  };
}

export function fromWords(words: Uint32Array): Buffer {
  const bytes = Buffer.allocUnsafe(words.length * 4);
  for (let index = 0; index < words.length; index += 1) bytes.writeUInt32LE(words[index]!, index * 4);
  return bytes;
}

export function toWords(bytes: Buffer): Uint32Array {
  const words = new Uint32Array(bytes.length >>> 2);
  for (let index = 0; index < words.length; index += 1) words[index] = bytes.readUInt32LE(index * 4);
  return words;
}
