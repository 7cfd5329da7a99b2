/**
 * Redis counts the replies that it has not yet sent against `maxmemory`. If they take it past that limit, the next command of any client
 * makes it evict keys or refuse writes. So the import limits its bytes in flight to a share of the source's free memory, which is its room.
 */
import { formatBytes } from '@kv/cli-core';
import { valueBytesMax } from '@kv/client';

import { importFreeBytesMin, importPipelineBytesMax } from '../limits.js';

export const tooLarge = `its value would have more than ${valueBytesMax} bytes`;

/** The source also needs memory for the connection, and 24 KiB of statistics for each kind of command that it runs for the first time. */
const reserveBytes = 256 * 1024;

/** Half of the free memory is left to the source's own clients, and for the rounding of its allocator. */
const freeBytesPerRoomByte = 2;

/** The size of a pipeline for a source that hides its memory. No closed connection makes pipelines smaller than this. */
export const smallPipelineBytes = 128 * 1024;

/**
 * Where the import has to guess, it assumes that a collection has no more bytes than this, and that the source can hold as many. With the
 * largest value in its place, a nearly full source could not be read, or would evict keys.
 */
export const usualBytesMax = 1024 * 1024;

export class Room {
  /** This is undefined if the source hides its memory. */
  freeBytes: number | undefined;
  #pipelineBytesMax = importPipelineBytesMax;

  /** The largest reply that the source can hold. */
  get bytes(): number {
    return this.freeBytes === undefined
      ? usualBytesMax
      : (this.freeBytes - reserveBytes) / freeBytesPerRoomByte;
  }

  /** The most that the commands of a pipeline and their replies may take together. */
  get pipelineBytes(): number {
    return Math.min(this.freeBytes === undefined ? smallPipelineBytes : this.bytes, this.#pipelineBytesMax);
  }

  /** Returns how many members of up to this size may be in flight. */
  membersOf(memberBytesMax: number): number {
    return Math.max(1, Math.floor(this.bytes / memberBytesMax));
  }

  /** Makes later pipelines smaller, after the source has closed the connection during one of this size. */
  shrinkBelow(pipelineBytes: number): void {
    if (pipelineBytes > smallPipelineBytes)
      this.#pipelineBytesMax = Math.max(smallPipelineBytes, pipelineBytes / 2);
  }

  /** Says why the source must not be read at all, if it is that full. */
  get problem(): string | undefined {
    if (this.freeBytes === undefined || this.freeBytes >= importFreeBytesMin) return undefined;
    return `has only ${sizeOf(this.freeBytes)} free below its maxmemory, so reading it could make it evict keys or refuse writes. Raise its maxmemory by 64 MiB for the import, or load its RDB file into another server and copy that`;
  }

  /** Says why a key must not be read, if its value has at least this size. */
  problemWithValue(valueBytes: number): string | undefined {
    if (valueBytes > valueBytesMax) return tooLarge;
    if (this.freeBytes !== undefined || valueBytes <= usualBytesMax) return undefined;
    return `it has more than ${sizeOf(usualBytesMax)}, and the source does not show whether it has room for such a reply. Allow INFO, or load the source's RDB file into another server and copy that`;
  }

  /** Says why a key must not be read, if the source cannot hold a reply of this size. */
  problemWith(replyBytes: number): string | undefined {
    if (this.freeBytes === undefined || replyBytes <= this.bytes) return undefined;
    const lackingBytes = (replyBytes - this.bytes) * freeBytesPerRoomByte + reserveBytes;
    return `reading it could make the source evict keys or refuse writes. Raise the source's maxmemory by ${sizeOf(lackingBytes)}`;
  }
}

const sizeOf = (bytes: number): string => formatBytes(Math.max(0, Math.ceil(bytes)));
