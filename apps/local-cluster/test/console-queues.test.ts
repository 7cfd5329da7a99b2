import { isDeepStrictEqual } from 'node:util';

import { expect, it } from '@jest/globals';
import type { Overview } from '@kv/console';
import { Queue } from '@kv/queue';
import type { Page } from 'playwright-core';

import { saveScreenshot } from './browser.js';
import { buttonsOf, click, describeConsole, shows } from './console-stage.js';
import { eventually } from './eventually.js';

const html = '<img src=x onerror=alert(1)>';
const phone = { viewport: { width: 360, height: 740 }, colorScheme: 'dark' } as const;

describeConsole('the job queues in the console', (site) => {
  const queue = (name: string) => new Queue(site.client(), name);

  it('shows no queue, and makes no range, in a cluster without queues', async () => {
    const page = await site.newPage();
    await page.goto(`${site.url}#queue=mail`);
    await shows(page, 'No queue of this name was found.');
    await shows(page, 'nothing is wrong');
    expect(await page.getByRole('region', { name: 'Job queues' }).count()).toBe(0);
    expect(await rangesOfReplicas()).toBe(0);
    await Array.fromAsync(site.client().keys());
    expect(await rangesOfReplicas()).toBeGreaterThan(0);
  });

  it('names the same findings as kv doctor', async () => {
    const mail = queue('mail');
    await mail.add({ to: html }, { id: `a ${html}`, group: 'acme' });
    await mail.add({ body: 'wide'.repeat(200_000) }, { id: 'huge' });
    await mail.add({}, { id: 'third' });
    const worker = mail.work(() => Promise.reject(new Error(`550 ${html}`)), {
      attempts: 1,
      onError: () => undefined,
    });
    await eventually('the jobs are dead', async () => (await mail.stats()).dead === 3);
    await worker.close();
    await mail.addMany([{ data: 1 }, { data: 2 }, { data: 3, delayMs: 3_600_000 }]);
    await mail.repeat('digest', { cron: '0 0 1 1 *' }, { kind: 'yearly' });
    await mail.pause({ group: `<b>initech</b>` });
    await queue(html).pause();

    const page = await site.visit();
    await shows(page, 'the queue mail has dead jobs');
    await shows(page, `the queue ${html} is paused`);
    const findings = JSON.parse((await site.kv('doctor', '--json')).stdout) as Overview['findings'];
    const expected = findings
      .filter(({ what }) => what.includes('queue'))
      .map(({ severity, what, advice }) => `${severity}: ${what}${advice.replaceAll('`', '')}`);
    expect(expected).toHaveLength(3);
    await eventually('the findings are the same', async () =>
      isDeepStrictEqual(await page.locator('.findings li', { hasText: 'queue' }).allTextContents(), expected),
    );
  });

  it.each([
    ['desktop-light', { viewport: { width: 1_280, height: 800 } }],
    ['phone-dark', phone],
  ])('shows what a queue holds as text that fits the window: %s', async (name, options) => {
    const page = await site.visit(options);
    await click(page, 'mail');
    await shows(page, /^Dead jobs/);
    await page.reload();
    await shows(page, /^Dead jobs/);
    for (const summary of await page.locator('.queue summary').all()) await summary.click();
    const text = await page.getByRole('region', { name: 'One queue' }).innerText();
    expect(text).toMatch(/Waiting\s2\sRunning\s0\sDelayed\s2\sDead\s3\sOldest wait\s\d.*\sWorkers\s0/);
    for (const part of [
      '<b>initech</b>',
      'digest 0 0 1 1 *',
      '{"kind":"yearly"}',
      `a ${html} in group acme`,
      `Error: 550 ${html}\n    at `,
      `{"to":"${html}"}`,
      '… (795,915 more characters)',
    ])
      expect(text).toContain(part);
    expect(await page.locator('img, .queue b').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(options.viewport.width);
    await saveScreenshot(page, `queue-${name}`);
  });

  if (site.isSecured) {
    it('shows a user only the queues that it may read, and no button without the permission to write', async () => {
      const page = await site.visit({}, 'mailer');
      await click(page, 'mail');
      await shows(page, /^Dead jobs/);
      expect([await buttonsOf(page, 'Job queues'), await buttonsOf(page, 'One queue')]).toEqual([
        ['mail'],
        [],
      ]);
      expect(await page.getByText('is paused').count()).toBe(0);

      const other = await site.visit({}, 'reader');
      await other.goto(`${site.url}#queue=mail`);
      await shows(other, 'No queue of this name was found.');
      await shows(other, 'nothing is wrong');
      expect(await other.getByRole('region', { name: 'One queue' }).innerText()).not.toContain('Read-only');
    });
  }

  it('retries and removes dead jobs, and pauses and resumes the queue and a group', async () => {
    const mail = queue('mail');
    const page = await site.visit();
    await click(page, 'mail');
    await press(page, 'Pause', 'Paused.');
    await shows(page, 'the queue mail is paused');
    await press(page, 'Resume group', 'The group is resumed.');
    await page.getByLabel('Group', { exact: true }).fill('acme');
    await press(page, 'Pause group', 'The group is paused.');
    expect(await mail.stats()).toMatchObject({ isPaused: true, pausedGroups: ['acme'] });

    const job = (id: string) => page.locator('.dead-job', { hasText: id });
    await job('third').getByRole('button', { name: 'Retry' }).dblclick();
    await job('third').waitFor({ state: 'hidden' });
    expect(await mail.get('third')).toMatchObject({ state: 'waiting' });
    await isIdle(page);
    page.once('dialog', (dialog) => void dialog.accept());
    await job('huge').getByRole('button', { name: 'Remove' }).click();
    await job('huge').waitFor({ state: 'hidden' });
    expect(await page.locator(':focus').getAttribute('aria-label')).toBe('One queue');
    const dead = await Array.fromAsync(mail.dead());
    expect(dead.map(({ id }) => id)).toEqual([`a ${html}`]);

    const worker = mail.work(() => undefined);
    await eventually('the worker lives', async () => (await mail.stats()).workers.length === 1);
    await press(page, 'Resume', 'Resumed.');
    await page.getByRole('region', { name: 'Workers' }).waitFor();
    expect(await mail.stats()).toMatchObject({ isPaused: false });
    await saveScreenshot(page, 'queue-worker');
    await worker.close();
  });

  it('says that it is still checking, and lists first the troubled ones of a thousand queues', async () => {
    const page = await site.newPage(phone);
    const real = (await (await site.ask('api/overview')).json()) as Overview;
    let json: Overview = { ...real, findings: [], queues: [], isCheckingQueues: true };
    await page.route('**/api/overview', (route) => route.fulfill({ json }));
    await page.goto(site.url);
    await shows(page, 'Checking the job queues…');
    const well = { ...real.queues![0]!, isPaused: false, hasDueJobs: false };
    const queues = Array.from({ length: 1_000 }, (_, index) => ({
      ...well,
      name: `tenant-${index}`,
      dead: index === 700 ? 1_000 : 0,
    }));
    json = { ...json, queues, isCheckingQueues: false };
    await shows(page, '10 of 1,000 queues are shown.');
    expect((await buttonsOf(page, 'Job queues')).slice(0, 2)).toEqual(['tenant-700', 'tenant-0']);
    await page.getByLabel('Name contains').fill('-999');
    expect(await buttonsOf(page, 'Job queues')).toEqual(['tenant-999']);
  });

  it('shows the overview of a node of 0.17, to which a load balancer may send an open page', async () => {
    const page = await site.newPage();
    const real = (await (await site.ask('api/overview')).json()) as Overview;
    const json = { ...real, queues: undefined, isCheckingQueues: undefined };
    await page.route('**/api/overview', (route) => route.fulfill({ json }));
    await page.goto(site.url);
    await page.getByRole('region', { name: 'One key' }).waitFor();
  });

  async function rangesOfReplicas(): Promise<number> {
    const texts = await Promise.all(
      site.nodes.map(async (_, index) => (await site.ask('metrics', index)).text()),
    );
    const line = /_count{service="replica",call="readRange"} (\d+)/;
    return texts.reduce((sum, text) => sum + Number(line.exec(text)?.[1]), 0);
  }
});

const isIdle = (page: Page) =>
  page.locator('.queue [aria-disabled=true]').first().waitFor({ state: 'detached' });

async function press(page: Page, button: string, outcome: string): Promise<void> {
  await click(page, button);
  await shows(page, outcome);
  await isIdle(page);
}
