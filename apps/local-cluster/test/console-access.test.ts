import { expect, it } from '@jest/globals';

import { findFreePorts } from '../src/ports.js';
import { saveScreenshot } from './browser.js';
import {
  buttonsOf,
  click,
  describeConsole,
  holds,
  list,
  lists,
  lookUp,
  put,
  shows,
  valueField,
} from './console-stage.js';
import { eventually } from './eventually.js';

describeConsole("the console's users and navigation", (site) => {
  const { newPage, isSecured } = site;

  if (isSecured) {
    it('names a user, and offers it no more than its permissions allow', async () => {
      await site.client().put('greeting', 'hello');
      const page = await site.visit({ viewport: { width: 360, height: 740 } }, 'reader');
      const asked: string[] = [];
      page.on('request', (request) => asked.push(request.url()));
      await page.getByRole('banner').getByText('Logged in as reader').waitFor();
      await shows(page, /^You may read keys that begin with greet\. ?$/);
      expect(await buttonsOf(page, 'One key')).toEqual(['Look up']);
      await lookUp(page, 'greeting');
      await holds(page, 'hello');
      expect([await buttonsOf(page, 'One key'), await valueField(page).isEditable()]).toEqual([
        ['Look up'],
        false,
      ]);
      expect(await page.getByText('admin permission').count()).toBe(0);
      expect(asked).not.toContain(`${site.url}api/explain`);
      await list(page, '');
      await lists(page, ['greeting']);
      await list(page, 'flags/');
      await shows(page, 'user reader has no read permission on these keys');
      await saveScreenshot(page, 'no-right-phone-light');
    });

    it('offers Put and Delete only for the keys that the user may write', async () => {
      const page = await site.visit({}, 'shop');
      await shows(page, 'You may read all keys. You may write keys that begin with cart:.');
      await lookUp(page, 'greeting');
      expect(await buttonsOf(page, 'One key')).toEqual(['Look up']);
      await lookUp(page, 'cart:1');
      expect(await buttonsOf(page, 'One key')).toEqual(['Look up', 'Put', 'Delete']);
      await put(page);
    });

    it('offers no button to a user without permissions', async () => {
      const page = await site.visit({}, 'monitor');
      await shows(page, 'you have no read permission');
      expect(await page.getByRole('button').count()).toBe(0);
    });

    it('tells a browser with a wrong token what to do', async () => {
      const page = await site.visit({ httpCredentials: { username: 'ops', password: 'wrong' } });
      expect(await page.locator('body').innerText()).toMatch(
        /the token is wrong.*enter your token as the password/s,
      );
      await saveScreenshot(page, 'wrong-token');
    });
  }

  it('keeps the page of keys through a reload, and goes back step by step', async () => {
    const keys = Array.from({ length: 45 }, (_, index) => `steps/${index + 10}`);
    await site.client().putMany(keys.map((key) => [key, key]));
    const page = await site.visit();
    await list(page, 'steps/');
    for (const first of [0, 20]) {
      await lists(page, keys.slice(first, first + 20));
      await click(page, 'Next');
    }
    await click(page, keys[40]!);
    await click(page, keys[41]!);
    await page.getByLabel('Theme').selectOption('dark');
    const link = page.url();
    await page.reload();
    await lists(page, keys.slice(40));
    await shows(page, 'Page 3');
    await holds(page, keys[41]!);
    for (const value of [keys[40]!, '']) {
      await page.goBack();
      await holds(page, value);
    }
    await page.goBack();
    await lists(page, keys.slice(20, 40));
    await page.goForward();
    await lists(page, keys.slice(40));
    await click(page, 'Previous');
    await lists(page, keys.slice(20, 40));

    const linked = await newPage();
    await linked.goto(link);
    await lists(linked, keys.slice(40));
    await click(linked, 'First');
    await lists(linked, keys.slice(0, 20));
  });

  it('keeps the scroll position through a reload, and the theme through Back', async () => {
    const page = await site.visit({ viewport: { width: 800, height: 500 } });
    await list(page, 'steps/');
    await click(page, 'steps/10');
    await page.getByLabel('Theme').selectOption('dark');
    await holds(page, 'steps/10');
    await page.evaluate('scrollTo(0, 700)');
    await page.reload();
    await holds(page, 'steps/10');
    await shows(page, /^Live$/);
    await eventually('the position is kept', async () => (await page.evaluate('scrollY')) === 700);
    await page.goBack();
    await page.reload();
    await page.locator('html[data-theme=dark]').waitFor();
  });

  it('takes the escapes of its list in a prefix, and keeps them through a reload', async () => {
    await site.binaryClient().put(Buffer.from('raw\xff/1', 'latin1'), '');
    const page = await site.visit();
    await list(page, 'raw\\xff/');
    await shows(page, 'If its backslashes are escapes');
    await page.getByRole('region', { name: 'Keys' }).getByLabel('Escaped').check();
    await click(page, 'List');
    await lists(page, ['raw\\xff/1']);
    await page.reload();
    await lists(page, ['raw\\xff/1']);
  });

  it('writes Persian from right to left', async () => {
    const [key, value] = ['سلام:۱', 'سلام، دنیا!'];
    await site.client().put(key, value);
    const page = await site.visit();
    await list(page, 'سلام');
    await click(page, key);
    await holds(page, value);
    for (const selector of [
      '.key-list form input',
      '.keys button span',
      '.preview',
      '.editor form.row input',
      'textarea',
    ])
      expect([selector, await page.locator(`${selector}:dir(rtl)`).count()]).toEqual([selector, 1]);
    await saveScreenshot(page, 'persian');
  });

  it('shows a node that was just added as joining, and does not advise removing it', async () => {
    const page = await site.visit();
    const added = await site.kv('node', 'add', `node4@127.0.0.1:${await findFreePorts(1)}`, '--no-wait');
    expect(added).toMatchObject({ exitCode: 0 });
    await shows(page, 'node4 is joining');
    expect(await page.getByRole('row', { name: 'node4' }).innerText()).toContain('joining');
    expect(await page.locator('main').innerText()).not.toMatch(/\bdown\b|remove|problem|missing:/);
    await saveScreenshot(page, 'joining');
  });
});
