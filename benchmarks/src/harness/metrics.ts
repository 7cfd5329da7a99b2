import type { LocalCluster } from '@kv/local-cluster';

/** Reads a metric without labels from each node of a cluster that was started with `httpPort`. */
export function metricOfEach({ consoleUrls }: LocalCluster, name: string): Promise<number[]> {
  return Promise.all(
    consoleUrls.map(async (url) => {
      const text = await (await fetch(`${url}metrics`)).text();
      return Number(new RegExp(`^${name} (.+)$`, 'm').exec(text)![1]);
    }),
  );
}
