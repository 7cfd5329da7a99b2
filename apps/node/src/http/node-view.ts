import type { NodeView, StatusView } from '@kv/console';
import { physicalMs, type Timestamp } from '@kv/hlc';
import type { StatusResponse } from '@kv/proto';

import { activityOf } from '../monitoring/activity.js';
import type { SurveyedMember } from '../monitoring/survey.js';

/** Describes a member for the console. */
export function nodeView(surveyed: SurveyedMember, starting: ReadonlySet<string>): NodeView {
  const { member, status, vitals } = surveyed;
  const { id, number, address, role, partitionsLeft } = member;
  return {
    id,
    number,
    address,
    role,
    partitionsLeft,
    isStarting: starting.has(id),
    status: status && statusView(status, surveyed),
    activity: vitals && activityOf(vitals),
    disk:
      vitals?.syncMs === undefined
        ? undefined
        : { syncMs: vitals.syncMs, isSlow: vitals.isDiskSlow === true },
  };
}

function statusView(
  { serverTime, ...status }: StatusResponse,
  { askedAtMs, answeredAtMs }: SurveyedMember,
): StatusView {
  const wallMs = physicalMs(serverTime as Timestamp) - status.leadMs;
  // The member read its clock between our request and its reply, so only a time outside that interval is an offset.
  return {
    ...status,
    clockOffsetMs: Math.round(wallMs - Math.min(Math.max(wallMs, askedAtMs), answeredAtMs)),
  };
}
