/** Asks all members for their current state, on demand. */
import { standingOf, type Standings } from '@kv/membership';
import type { VitalsResponse, StatusResponse } from '@kv/proto';

import { surveyTimeoutMs } from '../limits.js';
import type { Member } from '../membership/views/members.js';
import type { NodePorts } from '../ports.js';
import type { ClusterService, PeerConnection } from '../transport.js';

export interface SurveyedMember {
  readonly member: Member;
  /** The status is undefined if the member does not answer. */
  readonly status?: StatusResponse | undefined;
  /** The vitals are undefined if the member does not answer, or if its release has none. */
  readonly vitals?: VitalsResponse | undefined;
  /** This time and `answeredAtMs` are read from this node's wall clock. */
  readonly askedAtMs: number;
  readonly answeredAtMs: number;
}

export function standingsIn(survey: readonly Pick<SurveyedMember, 'member' | 'status'>[]): Standings {
  return new Map(
    survey.flatMap(({ member, status }) => (status ? [[member.number, standingOf(status)] as const] : [])),
  );
}

export interface SurveyPorts extends Pick<NodePorts, 'transport' | 'clock'> {
  readonly self: number;
  readonly members: () => readonly Member[];
  readonly cluster: ClusterService;
}

export class Survey {
  readonly #ports: SurveyPorts;
  readonly #connections = new Map<string, PeerConnection>();
  #running: Promise<readonly SurveyedMember[]> | undefined;

  constructor(ports: SurveyPorts) {
    this.#ports = ports;
  }

  /** Asks all members. Concurrent callers share one round, but nothing is cached: a restart must not be called safe on old news. */
  take(): Promise<readonly SurveyedMember[]> {
    this.#running ??= this.#askAll().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  #askAll(): Promise<SurveyedMember[]> {
    const members = this.#ports.members();
    // Each member that has moved or left would otherwise leave a connection behind.
    for (const [address, connection] of this.#connections) {
      if (members.some((member) => member.address === address)) continue;
      connection.close();
      this.#connections.delete(address);
    }
    return Promise.all(members.map((member) => this.#ask(member)));
  }

  async #ask(member: Member): Promise<SurveyedMember> {
    const { clock, self, cluster } = this.#ports;
    const askedAtMs = clock.nowMs();
    if (member.state === 'down') return { member, askedAtMs, answeredAtMs: askedAtMs };
    const asked = member.number === self ? cluster : this.#connectionTo(member);
    const call = {
      timeoutMs: surveyTimeoutMs,
      signal: new AbortController().signal,
      metadata: new Map<string, string>(),
    };
    const [status, vitals] = await Promise.all([
      asked.status?.({}, call).catch(() => undefined),
      asked.vitals?.({}, call).catch(() => undefined),
    ]);
    return { member, status, vitals, askedAtMs, answeredAtMs: clock.nowMs() };
  }

  #connectionTo({ address }: Member): PeerConnection {
    const connection = this.#connections.get(address) ?? this.#ports.transport.connect(address);
    this.#connections.set(address, connection);
    return connection;
  }
}
