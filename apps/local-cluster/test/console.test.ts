import { expect, it } from '@jest/globals';
import type { Overview } from '@kv/console';
import type { Page } from 'playwright-core';

import { saveScreenshot } from './browser.js';
import {
  click,
  describeConsole,
  holds,
  keyField,
  list,
  lists,
  lookUp,
  shows,
  valueField,
} from './console-stage.js';
import { eventually } from './eventually.js';

describeConsole('the console', (site) => {
  const { newPage, isSecured } = site;
  const hasWatches = (count: number) =>
    eventually(`the node serves ${count} watches`, async () =>
      (await (await site.ask('metrics')).text()).includes(`\nkv_watches ${count}\n`),
    );

  it('is small, asks no other host, and charts what clients do', async () => {
    const page = await newPage();
    const complaints: string[] = [];
    let bytes = 0;
    page.on('pageerror', ({ message }) => complaints.push(message));
    page.on('console', (message) => complaints.push(message.text()));
    page.on('request', (request) => request.url().startsWith(site.url) || complaints.push(request.url()));
    page.on('response', (response) => (bytes += Number(response.headers()['content-length'])));
    await page.goto(site.url);
    await shows(page, '3 of 3 serve');
    expect(await page.locator('.summary').innerText()).toContain('records purged: 0');
    expect(bytes).toBeLessThan(150_000);
    const client = site.client();
    await eventually('rates and latencies show', async () => {
      await client.put('greeting', 'hello');
      return /writes [1-9].*p99 \d/s.test(await page.locator('.charts').innerText());
    });
    expect(complaints).toEqual([]);
  });

  it('counts an operation once, whichever way it travels', async () => {
    const client = site.client();
    const coordinated = site.client({ routing: false });
    const total = async (kind: 'reads' | 'writes'): Promise<number> => {
      const { nodes } = (await (await site.ask('api/overview')).json()) as Overview;
      return nodes.reduce((sum, { activity }) => sum + (activity?.[kind] ?? NaN), 0);
    };
    const calls = async (name: string): Promise<number> => {
      const texts = await Promise.all(
        site.nodes.map(async (_, index) => (await site.ask('metrics', index)).text()),
      );
      const line = new RegExp(`_count{service="kv",call="${name}"} (\\d+)`);
      return texts.reduce((sum, text) => sum + Number(line.exec(text)?.[1]), 0);
    };
    await client.put('counted', 'value', { consistency: 'all' });
    const ways: [kind: 'reads' | 'writes', call: string, times: number, (key: string) => Promise<unknown>][] =
      [
        ['reads', 'replicaRead', 2, () => client.get('counted')],
        ['reads', 'get', 1, () => coordinated.get('counted')],
        ['writes', 'replicaWrite', 2, (key) => client.put(key, '')],
        ['writes', 'replicaWrite', 2, (key) => client.delete(key)],
        ['writes', 'put', 1, (key) => coordinated.put(key, '')],
        ['writes', 'ticket', 1, (key) => client.put(key, '', { consistency: 'linearizable' })],
        ['writes', 'putIf', 1, (key) => client.put(key, '', { ifAbsent: true })],
        ['writes', 'increment', 1, (key) => client.increment(key)],
      ];
    let made = 0;
    for (const [kind, call, times, operate] of ways) {
      // On a busy machine the client may choose another way, or make a second attempt.
      await eventually(`an operation by ${call} counts once`, async () => {
        const before = await Promise.all([total(kind), calls(call)]);
        // A client asks two owners to write only soon after its previous write.
        for (let count = 0; count < 2; count += 1) await operate(`counted/${(made += 1)}`);
        const after = await Promise.all([total(kind), calls(call)]);
        return after[0] - before[0] === 2 && after[1] - before[1] >= times;
      });
    }
  });

  it('shows where the memory goes and what is busy, as text, and only for keys that the user may read', async () => {
    const client = site.client();
    const key = 'report:<b>bold</b>';
    await client.putMany([
      [key, 'v'.repeat(500_000)],
      ['greet:ada', 'hello'],
    ]);
    const measure = async (page: Page, title: string, expected: string): Promise<string> => {
      const panel = page.getByRole('region', { name: title });
      await eventually(`${title} shows ${expected}`, async () => {
        await panel.getByRole('button').dispatchEvent('click');
        await client.getMany([key, 'greet:ada']);
        return (await panel.innerText()).includes(expected);
      });
      return panel.innerText();
    };
    const page = await newPage();
    await page.goto(site.url);
    expect(await measure(page, 'Memory usage', key)).toMatch(/report:\s+683\.\d KiB\s+976\.6 KiB\s+70 %/);
    expect(/^ops\s+[1-9]/m.test(await measure(page, 'Busy now', key))).toBe(isSecured);
    await saveScreenshot(page, 'usage');
    if (isSecured) {
      const narrow = await newPage({}, 'reader');
      await narrow.goto(site.url);
      for (const title of ['Memory usage', 'Busy now'])
        expect(await measure(narrow, title, 'greet:ada')).not.toMatch(/report|ops/);
    }
    await client.deleteMany([key, 'greet:ada']);
  });

  it('says at its top what kv doctor says, such as that a quota is full', async () => {
    const client = site.client();
    const page = await newPage();
    await page.goto(site.url);
    await client.put('report:large', 'v'.repeat(900_000), { consistency: 'all' });

    await page
      .getByRole('region', { name: 'Health' })
      .getByText(/the quota of report: is full/)
      .waitFor();

    await saveScreenshot(page, 'full-quota');
    await client.delete('report:large');
  });

  it('lists a prefix in pages, follows what another client does, and frees its watch', async () => {
    const client = site.client();
    const keys = Array.from({ length: 45 }, (_, index) => `flags/checkout/${index + 10}`);
    await Promise.all(
      ['flags', 'flags0', ...keys].map((key, index) =>
        client.put(
          key,
          JSON.stringify({ enabled: true, percent: index }),
          index % 4 === 0 ? { ttlMs: 7e6 } : {},
        ),
      ),
    );
    const page = await newPage({ viewport: { width: 1_280, height: 800 } });
    await page.goto(site.url);
    await list(page, 'flags/');
    await lists(page, keys.slice(0, 20));
    await click(page, 'Next');
    await lists(page, keys.slice(20, 40));
    await page.keyboard.press('Enter');
    await lists(page, keys.slice(40));
    expect(await page.getByRole('button', { name: 'Next' }).isDisabled()).toBe(true);
    await click(page, 'Previous');
    await lists(page, keys.slice(20, 40));
    await shows(page, /^Live$/);
    await click(page, keys[22]!);
    await shows(page, 'value, wins');
    await holds(page, '{"enabled":true,"percent":24}');
    await saveScreenshot(page, 'list-desktop-light');

    await client.put(keys[20]!, 'changed elsewhere');
    await shows(page, 'changed elsewhere');
    await client.delete(keys[21]!);
    const left = [keys[20]!, ...keys.slice(22, 41)];
    await lists(page, left);
    const brief = `${keys[19]!} brief`;
    await client.put(brief, '', { ttlMs: 600_000 });
    await lists(page, [brief, ...left.slice(0, -1)]);
    await shows(page, /^in (9|10)m \d+s$/);
    await client.touch(brief, { ttlMs: 1 });
    await lists(page, left);

    await list(page, 'nothing');
    await shows(page, 'No key begins with this prefix.');
    await shows(page, /^Live$/);
    await hasWatches(1);
    const setHidden = (isHidden: boolean) =>
      page.evaluate(`Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'))`);
    await setHidden(true);
    await hasWatches(0);
    await setHidden(false);
    await hasWatches(1);
    await page.close();
    await hasWatches(0);
  });

  it('lists and opens keys that are binary, long, or look like HTML, as text that fits a phone', async () => {
    const client = site.binaryClient();
    const long = `odd/${'long'.repeat(255)}`;
    const html = '<img src=x onerror=alert(1)>';
    const cases = [
      ['odd/\n\u001b[31m', 'odd/\\x0a\\x1b[31m'],
      [`odd/${html}`, `odd/${html}`],
      ['odd/\\xff', 'odd/\\xff'],
      [long, long],
      ['odd/\u202egpj.exe', 'odd/\\xe2\\x80\\xaegpj.exe'],
      ['odd/日本語', 'odd/日本語'],
      [Buffer.from('odd/\xff', 'latin1'), 'odd/\\xff'],
    ] as const;
    const valueOf = (index: number): string => `${index} </td>${html}\n${'wide '.repeat(50)}`;
    for (const [index, [key]] of cases.entries())
      await client.put(Buffer.from(key), valueOf(index), index === 1 ? { ttlMs: 7e6 } : {});
    const page = await newPage({ viewport: { width: 360, height: 740 }, colorScheme: 'dark' });
    await page.goto(site.url);
    await list(page, 'odd/');
    await lists(
      page,
      cases.map(([, text]) => text),
    );
    for (const index of cases.keys()) {
      await page.locator('.keys button').nth(index).click();
      await holds(page, valueOf(index));
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    }
    expect(await page.locator('.keys .preview').first().textContent()).toContain(`0 </td>${html} wide`);
    expect(await page.locator('img').count()).toBe(0);
    await saveScreenshot(page, 'odd-phone-dark');
    page.once('dialog', (dialog) => void dialog.accept());
    await click(page, 'Delete');
    await lists(
      page,
      cases.slice(0, -1).map(([, text]) => text),
    );
  });

  it('puts, explains and deletes by keyboard alone, and what was typed stays text', async () => {
    const page = await newPage();
    const [key, value] = [' <img src=x> é&amp;', '</pre><b>007</b>\n  "ü"'];
    const client = site.client();
    const press = async (...keys: string[]) => {
      for (const each of keys) await page.keyboard.press(each);
    };
    await page.goto(site.url);
    await shows(page, 'Look up');
    const field = keyField(page).and(page.locator(':focus'));
    await eventually('the field of the key has the focus', () => press('Tab').then(() => field.isVisible()));
    await page.keyboard.insertText(key);
    await press('Tab', 'Tab', 'Tab');
    await page.keyboard.insertText(value);
    await press('Tab', 'Tab', 'Tab', 'Enter');
    await shows(page, 'value, wins');
    expect([
      await keyField(page).inputValue(),
      await valueField(page).inputValue(),
      await client.get(key),
    ]).toEqual([key, value, value]);
    const { partition } = await client.explain(key);
    await eventually(
      'the ring shows the partition',
      async () => (await page.getByRole('slider').inputValue()) === String(partition),
    );
    await saveScreenshot(page, 'light');
    page.once('dialog', (dialog) => void dialog.accept());
    await press('Tab', 'Enter');
    await shows(page, 'tombstone, wins');
    expect(await client.get(key)).toBeUndefined();
  });

  it('counts its own reads neither in the hit rate nor as load', async () => {
    const client = site.client();
    await client.put('watched', 'first');
    const page = await site.visit();
    const totals = async (): Promise<number[][]> => {
      const { nodes } = (await (await site.ask('api/overview')).json()) as Overview;
      return nodes.map(({ activity }) => [activity!.reads, activity!.getHits, activity!.getMisses]);
    };
    const before = await totals();
    await list(page, 'watched');
    await lookUp(page, 'watched, but missing');
    await click(page, 'watched');
    await holds(page, 'first');
    await client.put('watched', 'second', { consistency: 'all' });
    await holds(page, 'second');
    const busy = page.getByRole('region', { name: 'Busy now' });
    await busy.getByRole('button').click();
    await eventually('the load is measured', async () => {
      await click(page, 'Look up');
      return busy.getByText('(all)').isVisible();
    });
    expect(await busy.innerText()).not.toContain('watched');
    expect(await totals()).toEqual(before);
  });

  it('calls the health unknown while its request to a frozen node is still waiting', async () => {
    const page = await newPage();
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(3_600_000);
    await page.goto(site.url);
    await eventually('the figures show', async () => {
      await page.clock.runFor(50);
      return page.getByText('3 of 3 serve').isVisible();
    });
    const pid = site.nodes[0]!.pid!;
    process.kill(pid, 'SIGSTOP');
    try {
      let isGivenUp = false;
      page.on('requestfailed', () => (isGivenUp = true));
      await eventually('the health is unknown', async () => {
        await page.clock.runFor(1_000);
        return page.getByText('The health of the cluster is unknown.').isVisible();
      });
      expect(isGivenUp).toBe(false);
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await page.clock.resume();
    await shows(page, '3 of 3 serve');
    await page.getByText('The health of the cluster is unknown.').waitFor({ state: 'hidden' });
  });

  it.each([360, 1_280])(
    'fits 50 nodes with long names into %d pixels, the one that is down first',
    async (width) => {
      const page = await newPage({ viewport: { width, height: 800 } });
      const real = (await (await site.ask('api/overview')).json()) as Overview;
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
      await page.goto(site.url);
      await shows(page, '49 of 50 serve');
      await saveScreenshot(page, `fifty-${width}`);
      expect(await page.locator('tbody tr').first().innerText()).toContain('down');
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
    },
  );

  it('says that its list is stale while its node restarts, and catches up by itself', async () => {
    const client = site.client();
    await client.put('restart/before', '');
    const page = await newPage({ viewport: { width: 1_280, height: 800 }, colorScheme: 'dark' });
    await page.goto(site.url);
    await list(page, 'restart/');
    await shows(page, /^Live$/);
    await click(page, 'restart/before');
    await shows(page, '0 B, never expires');
    await site.nodes[0]!.stop();
    await shows(page, 'The health of the cluster is unknown.');
    await shows(page, 'The value may be out of date.');
    expect(await page.getByText('nothing is wrong').count()).toBe(0);
    const colorOf = (selector: string) =>
      page.evaluate(`getComputedStyle(document.querySelector('${selector}')).color`);
    expect(await colorOf('.nodes tbody td')).toBe(await colorOf('.muted'));
    await shows(page, 'Not live: the list may be out of date.');
    await shows(page, /^The node does not answer\.$/);
    await lists(page, ['restart/before']);
    await saveScreenshot(page, 'stale-desktop-dark');
    await client.delete('restart/before');
    await client.put('restart/meanwhile', '');
    site.nodes[0]!.start();
    await shows(page, /^Live$/);
    await lists(page, ['restart/meanwhile']);
    await shows(page, 'Not found.');
    await page.getByText('The health of the cluster is unknown.').waitFor({ state: 'hidden' });
  });

  it('follows the theme, shows a node that is down, and says when its own node is', async () => {
    const page = await newPage({ colorScheme: 'dark' });
    const background = () => page.evaluate('getComputedStyle(document.body).backgroundColor');
    const safeToRestart = async () => (await site.ask('safe-to-restart')).status();
    await page.goto(site.url);
    await eventually('a restart is safe', async () => (await safeToRestart()) === 200);
    await list(page, 'owner/');
    await shows(page, /^Live$/);
    await site.nodes[2]!.kill();
    await shows(page, 'missing: node3');
    const health = page.locator('main > :first-child');
    await health.getByText(/problem: node3 does not answer/).waitFor();
    expect(await page.locator('main > :nth-child(2) h2').innerText()).toBe('Nodes');
    await site.client().put('owner/is down', '');
    await lists(page, ['owner/is down']);
    await shows(page, /^Live$/);
    expect(await safeToRestart()).toBe(503);
    await saveScreenshot(page, 'dark');
    const dark = await background();
    await page.getByLabel('Theme').selectOption('light');
    expect(await background()).not.toBe(dark);
    await site.nodes[0]!.kill();
    expect(await page.getByRole('alert').innerText()).toContain('does not answer');
  });
});
