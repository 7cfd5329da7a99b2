/** `.ci/run deploy [PART...]` runs the commands of deploy/README.md under real engines. docs/internals/TESTING.md lists the variables that name them. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { testBucket } from './bucket.mjs';
import { testChart } from './chart.mjs';
import { testDocker } from './docker.mjs';
import { testManifests } from './manifests.mjs';
import { Page } from './page.mjs';
import { testRendered } from './rendered.mjs';
import { Shell } from './shell.mjs';
import { testSystemd } from './systemd.mjs';
import { testUpgrades } from './upgrades.mjs';

const parts = {
  docker: { test: testDocker, needs: ['DOCKER_HOST'], sections: ['Docker', 'Docker Compose'] },
  chart: {
    test: testChart,
    needs: ['CONTEXT', 'STOP_MACHINE', 'START_MACHINE'],
    sections: ['Kubernetes with Helm'],
  },
  bucket: { test: testBucket, needs: ['CONTEXT'], sections: ['Backups in a bucket, with Helm'] },
  upgrades: { test: testUpgrades, needs: ['CONTEXT'], sections: [] },
  rendered: { test: testRendered, needs: ['CONTEXT'], sections: ['Kubernetes with GitOps'] },
  manifests: { test: testManifests, needs: ['CONTEXT'], sections: ['Move to the chart'] },
  systemd: { test: testSystemd, needs: ['ON_MACHINE'], sections: ['systemd'] },
};

const root = fileURLToPath(new URL('../..', import.meta.url));
const variablesOf = (name) => parts[name].needs.map((need) => `KV_DEPLOY_${need}`);
const isNamed = (name) =>
  Object.hasOwn(parts, name) && variablesOf(name).every((variable) => process.env[variable]);
const chosen = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(parts).filter(isNamed);
if (chosen.length === 0 || !chosen.every(isNamed)) {
  console.error(
    'usage: .ci/run deploy [PART...]\nA part runs only if these variables name its engine, as docs/internals/TESTING.md explains:',
  );
  for (const name of Object.keys(parts)) console.error(`  ${name}: ${variablesOf(name).join(', ')}`);
  process.exit(2);
}

const counts = { passed: 0, failed: 0 };
for (const name of Object.keys(parts)) {
  if (chosen.includes(name)) await runPart(name);
  else console.log(`\n== left out: ${name}`);
}
console.log(`\n${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed === 0 ? 0 : 1;

/** The steps of a part build on each other, so the first failure ends it. */
async function runPart(name) {
  console.log(`\n== ${name}`);
  // The page's commands write files, so they get a copy of the clone.
  const directory = mkdtempSync(join(tmpdir(), 'kv-deploy-'));
  const isSource = (path) => !['.git', '.data', '.turbo', 'node_modules', 'dist'].includes(basename(path));
  cpSync(root, join(directory, 'clone'), { recursive: true, filter: isSource });
  const shell = new Shell(join(directory, 'clone'));
  const page = new Page(readFileSync(join(root, 'deploy/README.md'), 'utf8'), parts[name].sections);
  const cleanUps = [];
  try {
    await parts[name].test({ root, shell, page, step, atEnd: (cleanUp) => cleanUps.unshift(cleanUp) });
    await step('no command of the page is left out', () => page.end());
  } catch (error) {
    counts.failed += 1;
    console.log(`FAILED\n${error.stack}`);
  }
  for (const cleanUp of cleanUps)
    await cleanUp(counts.failed > 0).catch((error) => console.log(error.message));
  rmSync(directory, { recursive: true });
}

async function step(title, action) {
  const startMs = Date.now();
  console.log(title);
  await action();
  counts.passed += 1;
  console.log(`   (${Math.round((Date.now() - startMs) / 1_000)} s)`);
}
