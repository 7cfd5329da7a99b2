import { expect } from '@jest/globals';

import type { RawClient } from './raw-client.js';
import type { Call, Scene } from './stage.js';

export const hiddenPrefix = '__kv-redis-pubsub__:';

export const isHidden = (call: Call): boolean => call.key.startsWith(hiddenPrefix);
export const isBatch = (call: Call): boolean => isHidden(call) && call.key.includes('/batch/');

export async function subscribed(scene: Scene, channel = 'news'): Promise<RawClient> {
  const client = await scene.connect();
  expect(await client.send('SUBSCRIBE', channel)).toMatch(/^\*3 \$9 subscribe /);
  return client;
}

/** Returns the texts of a subscriber's messages, up to and including `last`. A closed connection ends them with `closed`. */
export async function messagesUntil(subscriber: RawClient, last: string): Promise<string[]> {
  const messages: string[] = [];
  while (![last, 'closed'].includes(messages.at(-1)!))
    messages.push((await subscriber.reply()).split(' ').at(-1)!);
  return messages;
}
