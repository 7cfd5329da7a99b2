/** An application in TypeScript. The test of the installed packages compiles and runs it, as an ES module and as CommonJS. */
import { KvClient, type Mirror, type WatchEvent } from '@kv/client';

const [endpoints = '', prefix = ''] = process.argv.slice(2);

async function main(): Promise<void> {
  const client = new KvClient(endpoints);
  const key = `${prefix}limit`;
  await client.put(key, '1');
  const mirror: Mirror = await client.mirror({ prefix });
  const mirrored: string | undefined = mirror.get(key);
  const emptied = new Promise((resolve) =>
    mirror.onChange(({ type }) => type === 'gone' && resolve(undefined)),
  );

  const lines = new Set<string>();
  for await (const event of client.watch({ prefix })) {
    if (event.type !== 'stale') lines.add(lineOf(event));
    if (event.type === 'synced') await client.delete(key);
    if (event.type === 'gone') break;
  }
  await emptied;
  lines.add(`mirrored ${mirrored}, then ${mirror.size} keys`);
  process.stdout.write(`${[...lines].join('\n')}\n`);
  await client.close();
}

function lineOf(event: WatchEvent<string, string>): string {
  // @ts-expect-error -- Only some events have a key. This would compile if their type had been lost in packing.
  const key = event.key as string;
  if (event.type === 'put') return `put ${key} ${event.value}`;
  return event.type === 'gone' ? `gone ${key}` : event.type;
}

void main();
