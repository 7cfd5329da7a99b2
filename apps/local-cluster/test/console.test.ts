import { beforeAll, describe, expect, it } from '@jest/globals';
import type { Overview } from '@kv/console';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';

import type { LocalCluster } from '../src/index.js';
import { chromiumPath, launchBrowser, saveScreenshot } from './browser.js';
import { eventually } from './eventually.js';
import { runKv } from './run-command.js';
import { createStage } from './stage.js';
import { trialSecurity } from './trial-security.js';

const stage = createStage();
if (chromiumPath === undefined)
  process.stderr.write('the console is not tested: no chromium on PATH, and no KV_TEST_CHROMIUM\n');

(chromiumPath === undefined ? describe.skip : describe)('the console (needs Chromium)', () => {
  let browser: Browser;
  let cluster: LocalCluster;
  let url: string;
  let tokens: Record<'ops' | 'reader', string>;

  beforeAll(async () => {
    const { path, token } = await trialSecurity(stage);
    const { stdout } = await runKv(['users', 'add', path('users.yaml'), 'reader', '--read', '']);
    tokens = { ops: token, reader: stdout };
    cluster = await stage.cluster({
      httpPort: 0,
      extraArguments: ['--users', path('users.yaml'), '--cluster-secret', path('cluster.secret')],
    });
    url = cluster.consoleUrls[0]!;
    browser = await launchBrowser();
    stage.atEnd(() => browser.close());
  });

  async function newPage(username: keyof typeof tokens, options: BrowserContextOptions = {}): Promise<Page> {
    for (const context of browser.contexts()) await context.close();
    const page = await browser.newPage({
      httpCredentials: { username, password: tokens[username] },
      ...options,
    });
    page.setDefaultTimeout(60_000);
    return page;
  }
  const shows = (page: Page, text: string | RegExp) => page.getByText(text).first().waitFor();

  it('is small, asks no other host, and charts what clients do', async () => {
    const page = await newPage('ops');
    const complaints: string[] = [];
    let bytes = 0;
    page.on('pageerror', ({ message }) => complaints.push(message));
    page.on('console', (message) => complaints.push(message.text()));
    page.on('request', (request) => request.url().startsWith(url) || complaints.push(request.url()));
    page.on('response', (response) => (bytes += Number(response.headers()['content-length'])));
    await page.goto(url);
    await shows(page, '3 of 3 serve');
    expect(await page.locator('.summary').innerText()).toContain('records purged: 0');
    expect(bytes).toBeLessThan(150_000);
    const client = stage.client(cluster.endpoints, { token: tokens.ops });
    await eventually('rates and latencies show', async () => {
      await client.put('greeting', 'hello');
      return /writes [1-9].*p99 \d/s.test(await page.locator('.charts').innerText());
    });
    expect(complaints).toEqual([]);
  });

  it('puts, explains and deletes by keyboard alone, and what was typed stays text', async () => {
    const page = await newPage('ops');
    const [key, value] = [' <img src=x> é&amp;', '</pre><b>007</b>\n  "ü"'];
    const client = stage.client(cluster.endpoints, { token: tokens.ops });
    const press = async (...keys: string[]) => {
      for (const each of keys) await page.keyboard.press(each);
    };
    await page.goto(url);
    await shows(page, 'Look up');
    await press('Tab', 'Tab');
    await page.keyboard.insertText(key);
    await press('Tab');
    await page.keyboard.insertText(value);
    await press('Tab', 'Tab', 'Enter');
    await shows(page, 'value, wins');
    expect([
      await page.locator('h3').textContent(),
      await page.locator('pre').textContent(),
      await client.get(key),
    ]).toEqual([key, value, value]);
    expect(await page.getByRole('slider').inputValue()).toBe(String((await client.explain(key)).partition));
    await saveScreenshot(page, 'light');
    page.once('dialog', (dialog) => void dialog.accept());
    await press('Tab', 'Enter');
    await shows(page, 'tombstone, wins');
    expect(await client.get(key)).toBeUndefined();
  });

  it('gives a user no more than its rights', async () => {
    await stage.client(cluster.endpoints, { token: tokens.ops }).put('greeting', 'hello');
    const page = await newPage('reader');
    await page.goto(url);
    await page.getByLabel('Key', { exact: true }).fill('greeting');
    await page.getByRole('button', { name: 'Put' }).click();
    await shows(page, 'user reader has no write right');
    await page.getByRole('button', { name: 'Look up' }).click();
    await shows(page, 'user reader has no admin right');
    expect(await page.locator('pre').textContent()).toBe('hello');
  });

  it.each([360, 1_280])(
    'fits 50 nodes with long names into %d pixels, the one that is down first',
    async (width) => {
      const page = await newPage('ops', { viewport: { width, height: 800 } });
      const real = (await (await page.request.get(`${url}api/overview`)).json()) as Overview;
      const nodes = Array.from({ length: 50 }, (_, index) => ({
        ...(index === 30 ? {} : real.nodes[0]),
        id: `${'production_eu_central_'.repeat(3).slice(0, 62)}${index}`,
        address: `kv-${index}.kv-nodes.a-long-namespace.svc.cluster.example:50051`,
        number: index + 1,
      }));
      const owners = Array.from({ length: 1_024 }, (_, partition) =>
        [0, 11, 30].map((step) => ((partition * 7 + step) % 50) + 1),
      );
      await page.route('**/api/overview', (route) =>
        route.fulfill({ json: { ...real, self: nodes[0]!.id, nodes } }),
      );
      await page.route('**/api/ring', (route) => route.fulfill({ json: { owners } }));
      await page.goto(url);
      await shows(page, '49 of 50 serve');
      await saveScreenshot(page, `fifty-${width}`);
      expect(await page.locator('tbody tr').first().innerText()).toContain('down');
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    },
  );

  it('follows the theme, shows a node that is down, and says when its own node is', async () => {
    const page = await newPage('ops', { colorScheme: 'dark' });
    const background = () => page.evaluate('getComputedStyle(document.body).backgroundColor');
    const safeToRestart = async () => (await fetch(`${url}safe-to-restart`)).status;
    await page.goto(url);
    await eventually('a restart is safe', async () => (await safeToRestart()) === 200);
    await cluster.nodes[2]!.kill();
    await shows(page, 'missing: node3');
    expect(await safeToRestart()).toBe(503);
    await saveScreenshot(page, 'dark');
    const dark = await background();
    await page.getByLabel('Theme').selectOption('light');
    expect(await background()).not.toBe(dark);
    await cluster.nodes[0]!.kill();
    expect(await page.getByRole('alert').innerText()).toContain('does not answer');
  });
});
