import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from '@jest/globals';

import { chromiumPath, launchBrowser, saveScreenshot } from './browser.js';
import { shows } from './console-stage.js';
import { startInProcess } from './node-in-process.js';
import { ampleMs, createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();
const operating = readFileSync(new URL('../../../docs/OPERATING.md', import.meta.url), 'utf8');

(chromiumPath === undefined ? it.skip : it)(
  'a browser without a client certificate is told what to do, and gets in with the file of OPERATING.md (needs Chromium)',
  async () => {
    const { directory, nodeTls } = await trialSecurity(stage);
    const node = await startInProcess(stage, { ...nodeTls, tlsClientAuth: true, httpPort: 0 });
    await node.serving();
    const origin = `https://127.0.0.1:${node.httpPort!}`;
    const browser = await launchBrowser();
    stage.atEnd(() => browser.close());

    const refused = await browser.newPage({ ignoreHTTPSErrors: true });
    const response = (await refused.goto(origin))!;
    expect([response.status(), response.headers()['www-authenticate']]).toEqual([401, undefined]);
    expect(await refused.locator('body').innerText()).toMatch(/needs a client certificate.*openssl pkcs12/s);
    await saveScreenshot(refused, 'no-certificate');

    const cwd = await stage.directory();
    symlinkSync(directory, join(cwd, 'certs'));
    const words = /^openssl (pkcs12 [^#\n]*)/m.exec(operating)![1]!.trim().split(' ');
    execFileSync('openssl', [...words, '-passout', 'pass:secret'], { cwd });
    const page = await browser.newPage({
      ignoreHTTPSErrors: true,
      clientCertificates: [{ origin, pfxPath: join(cwd, 'client.p12'), passphrase: 'secret' }],
    });
    page.setDefaultTimeout(ampleMs);
    await page.goto(origin);
    await shows(page, '1 of 1 serve');
  },
);
