/** An alert on a metric that does not exist never fires, and promtool cannot know that. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { expect, it } from '@jest/globals';
import { errorCodes } from '@kv/errors';
import { startGateway } from '@kv/redis';
import { parse } from 'yaml';

import { createStage } from '../stage.js';
import { trialSecurity } from '../trial-security.js';
import { readDeployFile } from './deploy-files.js';

const stage = createStage();
const page = readDeployFile('../docs/MONITORING.md');
const { groups } = parse(readDeployFile('prometheus/alerts.yaml')) as {
  groups: { rules: { alert: string; expr: string; labels: { severity: string } }[] }[];
};
const rules = groups.flatMap((group) => group.rules);
const expressions = rules.map(({ expr }) => expr).join('\n');
const found = (text: string, pattern: RegExp): string[] => [...new Set(text.match(pattern))];

it('a node has every metric that the alert rules and MONITORING.md name', async () => {
  const { consoleUrls } = await stage.cluster({ nodes: 1, httpPort: 0 });
  const response = await fetch(new URL('/metrics', consoleUrls[0]), { headers: { connection: 'close' } });
  // Some metrics have samples only with TLS or during a fault, but their type is always declared.
  const offered = found(await response.text(), /(?<=^# TYPE )\w+|^\w+/gm);
  const named = found(expressions + page, /\b(kv|process)_(?!redis_|backup_)\w+/g);
  expect(named.length).toBeGreaterThan(15);
  expect(named.filter((name) => !offered.includes(name))).toEqual([]);
});

it('a gateway with TLS has every metric that the alert rules and its page name', async () => {
  const { nodeTls } = await trialSecurity(stage);
  const [cert, key] = [nodeTls.tlsCertFile, nodeTls.tlsKeyFile].map((file) => readFileSync(file, 'utf8')) as [
    string,
    string,
  ];
  const gateway = await startGateway({
    endpoints: '127.0.0.1:1',
    port: 0,
    httpPort: 0,
    listenTls: { cert, key },
  });
  stage.atEnd(() => gateway.stop());
  const text = await (await fetch(`http://127.0.0.1:${gateway.httpPort}/metrics`)).text();
  const named = found(expressions + readDeployFile('../apps/redis/README.md'), /\bkv_redis_\w+/g);
  expect(named.sort()).toEqual(found(text, /^\w+/gm).sort());
  expect(text).toContain(`_time_seconds ${Date.parse(new X509Certificate(cert).validTo) / 1_000}\n`);
});

it('the alert rules select error codes that exist', () => {
  const codes = found(expressions, /(?<=code=~?")[^"]+/g).flatMap((list) => list.split('|'));
  expect(codes).toContain('unavailable');
  expect(errorCodes).toEqual(expect.arrayContaining(codes));
});

it('each alert is in MONITORING.md with its severity, and has a case for promtool', () => {
  const rows = [...page.matchAll(/^\| `(Kv\w+)` +\| (\w+)/gm)].map(([, alert, severity]) => [
    alert,
    severity,
  ]);
  expect(rows).toEqual(rules.map(({ alert, labels }) => [alert, labels.severity]));
  const tested = found(readDeployFile('prometheus/alerts.test.yaml'), /(?<=- alertname: )\w+/g);
  expect(tested.sort()).toEqual(rules.map(({ alert }) => alert).sort());
});

it('MONITORING.md has a remedy for each alert', () => {
  const withRemedy = found(page, /(?<=^\| `)Kv\w+(?=`(?:[^|]*\|){3} [^ |])/gm);
  expect(withRemedy.sort()).toEqual(rules.map(({ alert }) => alert).sort());
});
