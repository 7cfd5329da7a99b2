import { actions } from '@kv/access';
import type { Activity, NodeView, StatusView } from '@kv/console';
import { physicalMs, type Timestamp } from '@kv/hlc';
import type { VitalsResponse, StatusResponse } from '@kv/proto';

import { latencyBoundsMs } from '../monitoring/call-meter.js';
import type { SurveyedMember } from '../monitoring/survey.js';

/** A member as the console shows it. */
export function nodeView(surveyed: SurveyedMember): NodeView {
  const { member, status, vitals } = surveyed;
  const { id, number, address, role, partitionsLeft } = member;
  return {
    id,
    number,
    address,
    role,
    partitionsLeft,
    status: status && statusView(status, surveyed),
    activity: vitals && activityOf(vitals),
  };
}

function statusView(
  { serverTime, ...status }: StatusResponse,
  { askedAtMs, answeredAtMs }: SurveyedMember,
): StatusView {
  const wallMs = physicalMs(serverTime as Timestamp) - status.leadMs;
  // It read its clock between question and answer, so only what lies outside of that time is an offset.
  return {
    ...status,
    clockOffsetMs: Math.round(wallMs - Math.min(Math.max(wallMs, askedAtMs), answeredAtMs)),
  };
}

const needs: Readonly<Record<string, string>> = actions;

function activityOf({ clock, operations, repairPasses, repairedRecords }: VitalsResponse): Activity {
  const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b, 0);
  const count = (need: string): number =>
    sum(operations.flatMap(({ name, latencies }) => (needs[name] === need ? latencies : [])));
  return {
    clock,
    reads: count('read'),
    writes: count('write'),
    errors: sum(operations.map(({ errors }) => errors)),
    latencies: [...latencyBoundsMs, Infinity].map((_, bucket) =>
      sum(operations.map(({ latencies }) => latencies[bucket] ?? 0)),
    ),
    repairPasses,
    repairedRecords,
  };
}
