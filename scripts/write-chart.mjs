/** Gives the Helm chart the project's version, and a copy of the alert rules, because a chart can read only its own files. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { root, rootManifest } from './run/workspace.mjs';

const read = (file) => readFileSync(join(root, 'deploy', file), 'utf8');
const write = (file, text) => writeFileSync(join(root, 'deploy', file), text);

write(
  'helm/kv/Chart.yaml',
  read('helm/kv/Chart.yaml').replace(/^(version|appVersion): .*/gm, `$1: ${rootManifest.version}`),
);
write(
  'helm/kv/alerts.yaml',
  `# \`npm run gen\` copies this file from deploy/prometheus.\n${read('prometheus/alerts.yaml')}`,
);
