/** Serves `Usage` and `Top`: it merges a sample of each member, and adds it up. Members sample only keys that the caller may read. */
import { refusalOf, startsWith } from '@kv/access';
import { nextTurn } from '@kv/arguments';
import { KvError } from '@kv/errors';
import type { KeyTraffic, MemberQuota, MemoryUse, UserTraffic } from '@kv/proto';
import type { SampleResponse } from '@kv/proto/internal';
import { keyBytesMax } from '@kv/replication';
import { keyNamed, nameOf } from '@kv/watch';

import {
  listedNamesMax,
  overloadedRetryMs,
  sampleTimeoutMs,
  topMsDefault,
  topMsMax,
  usageCallsMax,
} from '../limits.js';
import type { Member } from '../membership/views/members.js';
import { asBuffer, noBytes } from '../messages/wire-bytes.js';
import type { Timers } from '../ports.js';
import { userNameOf } from '../security/identify.js';
import { localPrincipal } from '../security/principal.js';
import { narrowed } from '../security/readable-keys.js';
import type { ClusterService } from '../transport.js';
import {
  groupOf,
  type KeyGroup,
  largestKeys,
  largestPrefixes,
  unlistedSizeMax,
} from '../usage/key-groups.js';
import { KeySample } from '../usage/key-sample.js';
import type { SampleQuestion, Sampler } from '../usage/sampler.js';
import type { NodeParts } from './parts.js';

export interface UsageServicePorts extends Pick<NodeParts, 'views' | 'peers'> {
  readonly sampler: Sampler;
  readonly timers: Timers;
  readonly members: () => readonly Member[];
}

export type UsageService = Pick<ClusterService, 'usage' | 'top'>;

/** What a member has answered, beside its sample. */
type Answer = { readonly member: string } & Pick<SampleResponse, 'quotas' | 'users'>;

export function createUsageService(ports: UsageServicePorts): UsageService {
  const gather = createGatherer(ports);
  return {
    usage: async ({ prefix }, { principal = localPrincipal, signal }) => {
      const prefixes = narrowed(principal.identity(), 'usage', checkedPrefix(prefix)).map(asBuffer);
      const sample = new KeySample({ largestMax: listedNamesMax });
      const { answers, missingMembers } = await gather({ prefixes, durationMs: 0 }, sample, signal);
      const whole = groupOf(nameOf(prefix), sample.estimates());
      const { threshold } = sample;
      const listed = largestPrefixes(whole, threshold);
      return {
        total: memoryUseOf(whole),
        prefixes: listed.map(memoryUseOf),
        unlistedBytesMax: unlistedSizeMax(whole, listed, { threshold }),
        firstLevelUnlistedBytesMax: unlistedSizeMax(whole, listed, { threshold, depth: 1 }),
        keys: sample.largest.map((item) => memoryUseOf(groupOf(item.key, [{ ...item, weight: 1 }]))),
        sampledKeys: sample.sampled,
        quotas: fullestQuotas(answers, prefixes),
        missingMembers,
      };
    },
    top: async (request, { principal = localPrincipal, signal }) => {
      const who = principal.identity();
      const prefixes = narrowed(who, 'top', checkedPrefix(request.prefix)).map(asBuffer);
      const durationMs = request.durationMs || topMsDefault;
      if (durationMs > topMsMax)
        throw new KvError('invalid-argument', `the duration is ${durationMs} ms, ${topMsMax} are allowed`);
      const sample = new KeySample({ largestMax: 0 });
      const { answers, missingMembers } = await gather({ prefixes, durationMs }, sample, signal);
      const whole = groupOf(nameOf(request.prefix), sample.estimates());
      const trafficOf = ({ name, size, markedSize }: KeyGroup): KeyTraffic => ({
        name: keyNamed(name),
        readsPerSecond: ((size - markedSize) * 1_000) / durationMs,
        writesPerSecond: (markedSize * 1_000) / durationMs,
      });
      const readsAll = refusalOf(who, 'top', noBytes) === undefined;
      return {
        total: trafficOf(whole),
        prefixes: largestPrefixes(whole).map(trafficOf),
        keys: largestKeys(whole).map(trafficOf),
        sampledOperations: sample.sampled,
        users: busiestUsers(answers).filter(({ name }) => readsAll || name === userNameOf(who)),
        missingMembers,
      };
    },
  };
}

/** Returns a function that merges the samples of all members into one. The calls are bounded, because they share a link with the probes. */
function createGatherer({ views, peers, sampler, members, timers }: UsageServicePorts) {
  let calls = 0;
  // Making, merging and adding up a sample each take some milliseconds, so clients are served in between.
  return async (question: SampleQuestion, sample: KeySample, signal: AbortSignal) => {
    if (calls >= usageCallsMax) {
      const message = `this node already serves ${calls} calls of kv usage and kv top`;
      throw new KvError('overloaded', message, { retryAfterMs: overloadedRetryMs });
    }
    const answers: Answer[] = [];
    const missingMembers: string[] = [];
    const ask = ({ number, state }: Member): Promise<SampleResponse | undefined> => {
      if (number === views.self) return sampler.take(question, signal);
      if (state === 'down') return Promise.resolve(undefined);
      return peers
        .askForSample(number, question, question.durationMs + sampleTimeoutMs)
        .catch(() => undefined);
    };
    const merge = async (member: Member): Promise<void> => {
      const response = await ask(member);
      if (response === undefined) missingMembers.push(member.id);
      else {
        await nextTurn(timers);
        sample.merge(response);
        answers.push({ member: member.id, quotas: response.quotas, users: response.users });
      }
    };
    calls += 1;
    // A call counts until all peers have answered, also if its caller has gone.
    const merges = members().map(merge);
    await Promise.allSettled(merges);
    calls -= 1;
    await Promise.all(merges);
    await nextTurn(timers);
    return { answers, missingMembers: missingMembers.sort() };
  };
}

function checkedPrefix(prefix: Uint8Array): Uint8Array {
  if (prefix.length <= keyBytesMax) return prefix;
  throw new KvError('invalid-argument', `the prefix has ${prefix.length} bytes, ${keyBytesMax} are allowed`);
}

function memoryUseOf({ name, count, size, markedSize }: KeyGroup): MemoryUse {
  return {
    name: keyNamed(name),
    keys: Math.round(count),
    bytes: Math.round(size),
    bytesWithoutExpiry: Math.round(markedSize),
  };
}

/** Returns the quotas that concern keys with one of the prefixes, the fullest first. */
function fullestQuotas(answers: readonly Answer[], prefixes: readonly Uint8Array[]): MemberQuota[] {
  const concerns = (quota: Uint8Array): boolean =>
    prefixes.some((prefix) => startsWith(prefix, quota) || startsWith(quota, prefix));
  const emptiestFirst = answers
    .flatMap(({ member, quotas }) => quotas.map((quota) => ({ member, quota })))
    .filter(({ quota }) => concerns(Buffer.from(quota.prefix)))
    .sort(({ quota: a }, { quota: b }) => a.usedBytes / a.bytesMax - b.usedBytes / b.bytesMax);
  const fullest = new Map(emptiestFirst.map((each) => [each.quota.prefix, each]));
  return emptiestFirst.filter((each) => fullest.get(each.quota.prefix) === each).reverse();
}

function busiestUsers(answers: readonly Answer[]): UserTraffic[] {
  const sums = new Map<string, UserTraffic>();
  for (const { name, operationsPerSecond, refusalsPerSecond } of answers.flatMap(({ users }) => users)) {
    const sum = sums.get(name) ?? { name, operationsPerSecond: 0, refusalsPerSecond: 0 };
    sum.operationsPerSecond += operationsPerSecond;
    sum.refusalsPerSecond += refusalsPerSecond;
    sums.set(name, sum);
  }
  return [...sums.values()]
    .filter(({ operationsPerSecond }) => operationsPerSecond > 0)
    .sort((a, b) => b.operationsPerSecond - a.operationsPerSecond);
}
