import type { NodeOptions } from '@kv/node';

/** A node starts on the first port. Each change of its address switches between the two. */
export const firstPort = 1;
export const secondPort = 2;

export type MachineFlags = NodeOptions & { readonly port: number; readonly memoryBytesMax: number };
