/** An alert on a metric that does not exist never fires, and promtool cannot know that. */
import { expect, it } from '@jest/globals';
import { errorCodes } from '@kv/errors';
import { parse } from 'yaml';

import { createStage } from '../stage.js';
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
  const named = found(expressions + page, /\b(kv|process)_\w+/g);
  expect(named.length).toBeGreaterThan(15);
  expect(named.filter((name) => !offered.includes(name))).toEqual([]);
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
