import type { Key, OpenOptions, System } from './system.js';

/** Uses a `Map` as a server would: it makes a string of each key, and copies each value, as the other systems do. */
export function openMap({ keys: kind }: Pick<OpenOptions, 'keys'>): System {
  const map = new Map<string, Buffer>();
  const nameOf: (key: Key) => string =
    kind === 'bytes' ? (key) => (key as Buffer).toString('latin1') : (key) => key as string;
  return {
    write(keys, values) {
      for (let index = 0; index < keys.length; index += 1) {
        map.set(nameOf(keys[index]!), Buffer.from(values[index]!));
      }
      return undefined;
    },
    read(keys) {
      let sum = 0;
      for (const key of keys) sum += map.get(nameOf(key))![0]!;
      return sum;
    },
    put(key, value) {
      map.set(nameOf(key), Buffer.from(value));
      return Promise.resolve();
    },
    close: () => Promise.resolve(),
  };
}
