import { Client, credentials, type ServiceError } from '@grpc/grpc-js';
import protobuf from 'protobufjs';

import type { OpenConnection } from './system.js';

/** These are the fields that the benchmarks use, numbered as in etcd's rpc.proto and kv.proto. */
const { root } = protobuf.parse(
  `
  syntax = "proto3";
  message KeyValue { bytes key = 1; int64 mod_revision = 3; bytes value = 5; }
  message RangeRequest { bytes key = 1; bool serializable = 7; }
  message RangeResponse { repeated KeyValue kvs = 2; }
  message PutRequest { bytes key = 1; bytes value = 2; }
  message PutResponse {}
  message ResponseHeader { uint64 member_id = 2; int64 revision = 3; }
  message Compare { int32 target = 2; bytes key = 3; int64 mod_revision = 6; }
  message RequestOp { RangeRequest request_range = 1; PutRequest request_put = 2; }
  message ResponseOp { RangeResponse response_range = 1; }
  message TxnRequest { repeated Compare compare = 1; repeated RequestOp success = 2; }
  message TxnResponse { ResponseHeader header = 1; bool succeeded = 2; repeated ResponseOp responses = 3; }
  message StatusRequest {}
  message StatusResponse { ResponseHeader header = 1; uint64 leader = 4; }
  message MoveLeaderRequest { uint64 target_id = 1; }
  message MoveLeaderResponse {}
`,
  { keepCase: true },
);

interface Method {
  readonly path: string;
  readonly serialize: (fields: object) => Buffer;
  readonly deserialize: (bytes: Buffer) => protobuf.Message;
}

const range = method('/etcdserverpb.KV/Range', 'RangeRequest', 'RangeResponse');
const put = method('/etcdserverpb.KV/Put', 'PutRequest', 'PutResponse');
const txn = method('/etcdserverpb.KV/Txn', 'TxnRequest', 'TxnResponse');
const status = method('/etcdserverpb.Maintenance/Status', 'StatusRequest', 'StatusResponse');
const moveLeader = method('/etcdserverpb.Maintenance/MoveLeader', 'MoveLeaderRequest', 'MoveLeaderResponse');

interface RangeResponse {
  readonly kvs: readonly { readonly value: Buffer; readonly mod_revision: unknown }[];
}

/** Makes plain gRPC calls to the leader, because another member would only forward each write. Reads are linearizable, which is etcd's default. */
export const openEtcd: OpenConnection = async (endpoints) => {
  const client = await connectToLeader(endpoints);
  return {
    async get(key) {
      const { kvs } = await call<RangeResponse>(client, range, { key: Buffer.from(key) });
      return kvs[0]?.value.toString();
    },
    put: (key, value) => call(client, put, { key: Buffer.from(key), value: Buffer.from(value) }),
    close() {
      client.close();
      return Promise.resolve();
    },
  };
};

export interface EtcdTransactions {
  /** Expects the revision of the key's last change, or without one that the key is absent. Returns the new revision, or throws. */
  putIfUnchanged(key: string, value: string, revision?: number): Promise<number>;
  put(key: string, value: string): Promise<void>;
  /** etcd has no increment, so this is a get and a transaction. */
  increment(key: string): Promise<void>;
  /** Moves 1 between two numbers by reading both and one transaction, and begins again after a conflict. */
  transfer(from: string, to: string): Promise<void>;
  close(): void;
}

interface TxnResponse {
  readonly header: { readonly revision: { toString(): string } };
  readonly succeeded: boolean;
  readonly responses: readonly { readonly response_range: RangeResponse }[];
}

/** This value of `Compare.target` compares the revision of the key's last change. */
const modRevisionTarget = 2;

/** Runs etcd's transactions on one connection to the leader. The time-out covers all calls of a put, an increment or a transfer. */
export async function openEtcdTransactions(
  endpoints: readonly string[],
  timeoutMs = Infinity,
): Promise<EtcdTransactions> {
  const client = await connectToLeader(endpoints);
  const read: Read = (keys, deadline) =>
    Promise.all(keys.map((key) => call<RangeResponse>(client, { ...range, deadline }, { key })));
  return transactionsOn(client, read, timeoutMs);
}

/** Calls one member, whether or not it leads. That member answers `serializable` reads alone. */
export function openEtcdMember(
  endpoint: string,
  { serializable }: { readonly serializable: boolean },
): EtcdTransactions & { get(key: string): Promise<unknown> } {
  const client = new Client(endpoint, credentials.createInsecure());
  // A member asks its leader about one batch of reads at a time, so two separate gets could take two round trips.
  const read: Read = async (keys) => {
    const success = keys.map((key) => ({ request_range: { key, serializable } }));
    const { responses } = await call<TxnResponse>(client, txn, { success });
    return responses.map((response) => response.response_range);
  };
  return {
    ...transactionsOn(client, read, Infinity),
    get: (key) => call(client, range, { key: Buffer.from(key), serializable }),
  };
}

/** Makes single calls to one member, each with this timeout. */
export function openEtcdCalls(endpoint: string, timeoutMs: number) {
  const client = new Client(endpoint, credentials.createInsecure());
  const timed = (called: Method) => ({ ...called, deadline: Date.now() + timeoutMs });
  return {
    async get(key: string) {
      const { kvs } = await call<RangeResponse>(client, timed(range), { key: Buffer.from(key) });
      return { value: kvs[0]?.value.toString(), revision: kvs[0]?.mod_revision ?? 0 };
    },
    put: (key: string, value: string) =>
      call(client, timed(put), { key: Buffer.from(key), value: Buffer.from(value) }),
    /** Resolves whether or not the condition held. */
    putIfUnchanged: (key: string, value: string, revision: unknown) =>
      call(client, timed(txn), conditionalPutOf(key, value, revision)),
    leads: () => leads(client),
    close: () => client.close(),
  };
}

type Read = (keys: readonly Buffer[], deadline: number) => Promise<RangeResponse[]>;

function transactionsOn(client: Client, read: Read, timeoutMs: number): EtcdTransactions {
  async function add(amounts: Readonly<Record<string, number>>): Promise<void> {
    const deadline = Date.now() + timeoutMs;
    const keys = Object.keys(amounts).map((name) => Buffer.from(name));
    for (let succeeded = false; !succeeded;) {
      const found = (await read(keys, deadline)).map(({ kvs }) => kvs[0]);
      const balanceAfter = (index: number): number =>
        Number(found[index]?.value.toString() ?? 0) + Object.values(amounts)[index]!;
      ({ succeeded } = await call<TxnResponse>(
        client,
        { ...txn, deadline },
        {
          compare: keys.map((key, index) => ({
            target: modRevisionTarget,
            key,
            mod_revision: found[index]?.mod_revision ?? 0,
          })),
          success: keys.map((key, index) => ({
            request_put: { key, value: Buffer.from(String(balanceAfter(index))) },
          })),
        },
      ));
    }
  }
  return {
    async putIfUnchanged(name, value, revision = 0) {
      const { header, succeeded } = await call<TxnResponse>(
        client,
        txn,
        conditionalPutOf(name, value, revision),
      );
      if (!succeeded) throw new Error(`etcd: the condition on ${name} was refused`);
      return Number(header.revision.toString());
    },
    put: (key, value) =>
      call(
        client,
        { ...put, deadline: Date.now() + timeoutMs },
        { key: Buffer.from(key), value: Buffer.from(value) },
      ),
    increment: (key) => add({ [key]: 1 }),
    transfer: (from, to) => add({ [from]: -1, [to]: 1 }),
    close: () => client.close(),
  };
}

function conditionalPutOf(name: string, value: string, revision: unknown): object {
  const key = Buffer.from(name);
  return {
    compare: [{ target: modRevisionTarget, key, mod_revision: revision }],
    success: [{ request_put: { key, value: Buffer.from(value) } }],
  };
}

/** Makes the member at the first endpoint the leader. Returns whether it led already. */
export async function makeFirstLead(endpoints: readonly string[]): Promise<boolean> {
  const leader = await connectToLeader(endpoints);
  const first = new Client(endpoints[0]!, credentials.createInsecure());
  try {
    if (await leads(first)) return true;
    const { header } = await call<StatusResponse>(first, status, {});
    await call(leader, moveLeader, { target_id: header.member_id });
    return false;
  } finally {
    leader.close();
    first.close();
  }
}

async function connectToLeader(endpoints: readonly string[]): Promise<Client> {
  const clients = endpoints.map((endpoint) => new Client(endpoint, credentials.createInsecure()));
  const isLeader = await Promise.all(clients.map(leads));
  const leader = clients[isLeader.indexOf(true)];
  for (const client of clients) if (client !== leader) client.close();
  if (leader === undefined) throw new Error('etcd: no member leads');
  return leader;
}

interface StatusResponse {
  readonly header: { readonly member_id: { toString(): string } };
  readonly leader: { toString(): string };
}

async function leads(client: Client): Promise<boolean> {
  const { header, leader } = await call<StatusResponse>(client, status, {});
  return header.member_id.toString() === leader.toString();
}

function call<Response>(
  client: Client,
  { path, serialize, deserialize, deadline = Infinity }: Method & { readonly deadline?: number },
  fields: object,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    const done = (error: ServiceError | null, response?: unknown): void => {
      if (error === null) resolve(response as Response);
      else reject(Object.assign(error, { outcome: outcomeOf(error, path) }));
    };
    client.makeUnaryRequest(path, serialize, deserialize, fields, { deadline }, done);
  });
}

/** etcd refuses a write before it proposes it, if too many are waiting. After any other failure the caller cannot know. */
function outcomeOf({ details }: ServiceError, path: string): 'not-applied' | 'unknown' {
  return path === range.path || details.includes('too many requests') ? 'not-applied' : 'unknown';
}

function method(path: string, requestName: string, responseName: string): Method {
  const request = root.lookupType(requestName);
  const response = root.lookupType(responseName);
  return {
    path,
    serialize: (fields) => request.encode(fields).finish() as Buffer,
    deserialize: (bytes) => response.decode(bytes),
  };
}
