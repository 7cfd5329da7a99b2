import { expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';

import { saveScreenshot } from './browser.js';
import {
  click,
  describeConsole,
  holdBack,
  holds,
  keyField,
  list,
  lists,
  lookUp,
  put,
  shows,
  valueField,
} from './console-stage.js';
import { eventually } from './eventually.js';

const phone = { viewport: { width: 360, height: 640 }, hasTouch: true, isMobile: true };
const hourMs = 3_600_000;

describeConsole("the console's editor", (site) => {
  const { visit } = site;

  it.each([
    ['text', Buffer.from(' a\\x41\n\t"é" \n')],
    ['empty', Buffer.alloc(0)],
    ['binary', Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))],
    ['CRLF', Buffer.from('a\\b\r\nc\r\n')],
    ['lone CR', Buffer.from('a\rb\n')],
    ['byte order mark', Buffer.from('\ufeff{}')],
    ['NUL', Buffer.from('a\0b')],
    ['large', Buffer.from('a large €\r\n'.repeat(6_000))],
  ])('keeps the bytes and the expiry of a value that is put unchanged: %s', async (name, value) => {
    const client = site.binaryClient();
    const key = Buffer.from(`same/${name}`);
    await client.put(key, value, { ttlMs: hourMs });
    const before = (await client.getEntry(key))!;
    const page = await visit();
    await lookUp(page, key.toString());
    await put(page);
    expect(await client.getEntry(key)).toEqual({
      ...before,
      version: expect.not.objectContaining({ ...before.version }),
    });

    // After an edit that is taken back, the value travels through the text field.
    if (name === 'large') await click(page, 'Load all');
    await page.locator('textarea:read-write').press('x');
    await page.keyboard.press('Backspace');
    await put(page);
    expect(await client.getEntry(key)).toEqual({ ...before, version: expect.anything() });
  });

  it('changes only what the user edits, and refuses text that is not in the encoding', async () => {
    const client = site.client();
    await client.putMany([
      ['edit/lines', 'a\r\nb\r\n'],
      ['edit/binary', '\0'],
    ]);
    const page = await visit();
    await lookUp(page, 'edit/lines');
    await valueField(page).press('Control+End');
    await page.keyboard.type('c');
    await put(page);
    expect(await client.get('edit/lines')).toBe('a\r\nb\r\nc');

    await lookUp(page, 'edit/binary');
    await valueField(page).fill('some words');
    await click(page, 'Put');
    await shows(page, 'expected Base64');
    await saveScreenshot(page, 'editor-binary');
    expect(await client.get('edit/binary')).toBe('\0');
    await click(page, 'Replace with new text');
    await valueField(page).fill('some words');
    await put(page);
    expect(await client.get('edit/binary')).toBe('some words');
  });

  it('lets a large value be edited only after all of it is loaded', async () => {
    const client = site.client();
    const value = 'a line\n'.repeat(12_000);
    await client.put('large', value);
    const page = await visit(phone);
    await lookUp(page, 'large');
    expect(await valueField(page).isEditable()).toBe(false);
    await saveScreenshot(page, 'editor-large-phone');
    await click(page, 'Load all');
    await holds(page, value);
    await hasFocus(page);
    await valueField(page).press('Control+End');
    await page.keyboard.type('end');
    await put(page);
    expect(await client.get('large')).toBe(`${value}end`);
  });

  it('sets, keeps and removes an expiry', async () => {
    const client = site.client();
    const page = await visit();
    await keyField(page).fill('brief');
    await valueField(page).fill('first');
    await page.getByLabel('Expiry').selectOption('In hours');
    await page.getByLabel('How many').fill('2');
    await put(page);
    const { expiresAtMs } = (await client.getEntry('brief'))!;
    expect(Math.round((expiresAtMs! - Date.now()) / hourMs)).toBe(2);
    await valueField(page).fill('second');
    await put(page);
    expect(await client.getEntry('brief')).toMatchObject({ value: 'second', expiresAtMs });
    await page.getByLabel('Expiry').selectOption('Never');
    await put(page);
    expect(await client.getEntry('brief')).toEqual({ value: 'second', version: expect.anything() });
  });

  it('keeps the chosen expiry and format when the name of the key is corrected', async () => {
    const page = await visit();
    await lookUp(page, 'sesion');
    await page.getByLabel('Expiry').selectOption('In hours');
    await page.getByLabel('Format').selectOption('Base64');
    await keyField(page).clear();
    await keyField(page).pressSequentially('session');
    await valueField(page).fill('aGk=');
    await put(page);
    const { value, expiresAtMs } = (await site.client().getEntry('session'))!;
    expect([value, Math.round((expiresAtMs! - Date.now()) / hourMs)]).toEqual(['hi', 1]);
    await keyField(page).fill('next');
    expect(await page.getByLabel('Expiry').inputValue()).toBe('keep');
  });

  it('leaves the expiry of unsaved text with that text, so that no other key expires', async () => {
    await site.client().put('permanent', 'old');
    const page = await visit();
    await keyField(page).fill('temporary');
    await valueField(page).fill('unsaved');
    await page.getByLabel('Expiry').selectOption('In hours');
    await lookUp(page, 'permanent');
    await valueField(page).fill('new');
    await put(page);
    expect(await site.client().getEntry('permanent')).toEqual({ value: 'new', version: expect.anything() });
  });

  it('says that an expiry is too long', async () => {
    const page = await visit();
    await keyField(page).fill('eternal');
    await page.getByLabel('Expiry').selectOption('In days');
    for (const days of ['200000', '999999999999', '1e305']) {
      await page.getByLabel('How many').fill(days);
      await click(page, 'Put');
      await refuses(page, 'the expiry is too long: the limit is 101,806 days');
    }
  });

  it('overwrites and deletes a key that changes before every write, once the user insists', async () => {
    const client = site.client();
    const change = () => client.put('busy', 'theirs', { ttlMs: hourMs });
    await change();
    const page = await visit();
    await page.route(/api\/(put|delete)$/, (route) => change().then(() => route.fallback()));
    await lookUp(page, 'busy');
    await valueField(page).fill('mine');
    for (const button of ['Put', 'Overwrite with my text']) {
      await click(page, button);
      await refuses(page, 'Not stored, because the key has changed meanwhile.');
    }
    await saveScreenshot(page, 'editor-busy');
    await click(page, 'Overwrite whatever it holds');
    await shows(page, /^Stored\.$/);
    expect(await client.getEntry('busy')).toMatchObject({ value: 'mine', expiresAtMs: expect.any(Number) });

    page.once('dialog', (dialog) => void dialog.accept());
    await click(page, 'Delete');
    await refuses(page, 'Not deleted, because the key has changed meanwhile.');
    await click(page, 'Delete whatever it holds');
    await shows(page, /^Deleted\.$/);
    expect(await client.get('busy')).toBeUndefined();
  });

  it('puts an empty value after its own delete, and after a look-up that finds nothing', async () => {
    const client = site.client();
    await client.put('emptied', 'old');
    const page = await visit();
    await lookUp(page, 'emptied');
    page.once('dialog', (dialog) => void dialog.accept());
    await click(page, 'Delete');
    await shows(page, /^Deleted\.$/);
    await put(page);
    expect((await client.delete('emptied')).previous).toBe('');
    await click(page, 'Look up');
    await shows(page, 'Not found.');
    await put(page);
    expect(await client.get('emptied')).toBe('');
  });

  it("follows a key, and keeps both the user's text and another's change in a conflict", async () => {
    const client = site.client();
    const page = await visit();
    await lookUp(page, 'shared');
    await client.put('shared', 'first');
    await holds(page, 'first');
    await valueField(page).fill('mine');
    await client.put('shared', '<b>theirs</b>');
    await page.locator('pre', { hasText: '<b>theirs</b>' }).waitFor();
    await list(page, 'shared');
    await click(page, 'shared');
    await holds(page, 'mine');
    await page.getByRole('button', { name: 'Put' }).dblclick();
    await refuses(page, 'Not stored, because the key has changed meanwhile.');
    await saveScreenshot(page, 'editor-conflict');
    expect([await valueField(page).inputValue(), await client.get('shared')]).toEqual([
      'mine',
      '<b>theirs</b>',
    ]);
    await click(page, 'Overwrite with my text');
    await shows(page, /^Stored\.$/);
    expect(await client.get('shared')).toBe('mine');
    await hasFocus(page);

    await valueField(page).fill('mine again');
    await client.delete('shared');
    await click(page, 'Put');
    await refuses(page, 'Not stored');
    await shows(page, 'The key has expired or was deleted.');
    await click(page, 'Discard my text');
    await holds(page, '');
    expect(await client.get('shared')).toBeUndefined();
  });

  it('does not bring an expired key back with an empty value', async () => {
    const client = site.client();
    await client.put('expiring', 'a value');
    const page = await visit();
    await lookUp(page, 'expiring');
    await page.getByLabel('Expiry').selectOption('In hours');
    await client.touch('expiring', { ttlMs: 1 });
    await shows(page, 'Not found.');
    await click(page, 'Put');
    await refuses(page, 'Not stored, because the key has expired or was deleted.');
    expect(await client.get('expiring')).toBeUndefined();

    await lookUp(page, 'meant to be empty');
    await put(page);
    expect(await client.get('meant to be empty')).toBe('');
  });

  it('loads a key that was opened while the node did not answer', async () => {
    await site.client().put('unreached', 'a value');
    const page = await visit();
    await page.route('**/api/get', (request) => request.abort());
    await keyField(page).fill('unreached');
    await click(page, 'Look up');
    await shows(page, 'The node does not answer.');
    await page.unroute('**/api/get');
    await holds(page, 'a value');
    await page.getByText('The node does not answer.').waitFor({ state: 'hidden' });
  });

  it('neither replaces nor deletes a value that it has not shown', async () => {
    const client = site.client();
    const page = await visit();
    await lookUp(page, 'unseen');
    await valueField(page).fill('mine');
    await client.put('unseen', 'theirs');
    await click(page, 'Put');
    await refuses(page, 'Not stored, because the key already has a value.');

    await click(page, 'Discard my text');
    for (const button of ['Put', 'Delete']) {
      await page.goto(site.url);
      await keyField(page).fill('unseen');
      await click(page, button);
      await refuses(page, button === 'Put' ? 'Not stored' : 'Not deleted');
      await holds(page, 'theirs');
    }
    page.once('dialog', (dialog) => void client.put('unseen', 'newer').then(() => dialog.accept()));
    await click(page, 'Delete');
    await refuses(page, 'Not deleted, because the key has changed meanwhile.');
    await holds(page, 'newer');
    expect(await client.get('unseen')).toBe('newer');
  });

  it('shows emoji and Persian as they are, and escapes no key that is typed after an escaped one', async () => {
    const client = site.client();
    const plain = ['t:PDF\u200cها', 't:می\u200cخواهم', 't:❤️', 't:👩‍💻'];
    await client.putMany(['t:\n', ...plain].map((key) => [key, key]));
    const page = await visit();
    await list(page, 't:');
    await lists(page, ['t:\\x0a', ...plain]);
    expect(await page.locator('.keys .preview').allTextContents()).toEqual(['t:', ...plain]);
    await click(page, 't:\\x0a');
    await holds(page, 't:\n');
    await page.reload();
    await holds(page, 't:\n');
    await keyField(page).fill('C:\\\\x\\x41');
    await holds(page, '');
    await valueField(page).fill('a path');
    await put(page);
    expect(await client.get('C:\\\\x\\x41')).toBe('a path');
  });

  it('brings a tapped key onto the screen of a phone, moves the focus, and keeps both after a reload', async () => {
    const prefix = 'p &key=%41+#<img src=x>/';
    const keys = Array.from({ length: 20 }, (_, index) => `${prefix}${index + 10}`);
    await site.client().putMany(keys.map((key) => [key, `value of ${key}`]));
    const page = await visit(phone);
    const showsFirstKey = async (): Promise<void> => {
      await holds(page, `value of ${keys[0]!}`);
      await lists(page, keys);
      await eventually('the value is on the screen', async () => {
        const { y, height } = (await valueField(page).boundingBox())!;
        return y >= 0 && y + height <= phone.viewport.height;
      });
      expect(await page.locator(':focus').getAttribute('aria-label')).toBe('One key');
    };
    await list(page, prefix);
    await page.locator('.keys button').first().tap();
    await showsFirstKey();
    await page.getByLabel('Theme').selectOption('dark');
    const asked: string[] = [];
    page.on('request', (request) => asked.push(new URL(request.url()).search));
    await page.reload();
    await showsFirstKey();
    expect(await page.getByLabel('Prefix').inputValue()).toBe(prefix);
    expect(new Set(asked)).toEqual(new Set(['']));
    expect(await page.locator('img').count()).toBe(0);
  });

  it('carries out the puts that are pressed while a request is pending, and keeps what is typed meanwhile', async () => {
    const client = site.client();
    const page = await visit();
    const release = await holdBack(page, 'explain');
    await keyField(page).fill('queued');
    await click(page, 'Look up');
    for (const text of ['first', 'second']) {
      await valueField(page).fill(text);
      await click(page, 'Put');
    }
    await valueField(page).fill('third');
    release();
    await shows(page, 'Stored. What you have typed since is not stored yet.');
    expect([await client.get('queued'), await valueField(page).inputValue()]).toEqual(['second', 'third']);
    await put(page);
    expect(await client.get('queued')).toBe('third');
  });

  it('carries out a put that is pressed while a delete is pending', async () => {
    await site.client().put('renewed', 'old');
    const page = await visit();
    await lookUp(page, 'renewed');
    const release = await holdBack(page, 'delete');
    page.once('dialog', (dialog) => void dialog.accept());
    await click(page, 'Delete');
    await valueField(page).fill('new');
    await click(page, 'Put');
    release();
    await shows(page, /^Stored\.$/);
    expect(await site.client().get('renewed')).toBe('new');
  });

  it('does not carry the text of a pending put to the next key', async () => {
    const page = await visit();
    const release = await holdBack(page, 'put');
    await keyField(page).fill('first of two');
    await valueField(page).fill('first');
    await click(page, 'Put');
    await keyField(page).fill('second of two');
    await holds(page, '');
    release();
    await eventually('the put is done', async () => (await site.client().get('first of two')) === 'first');
  });

  it("reports a late failure under its own key's name, and keeps the text", async () => {
    const client = site.client();
    await client.putMany([
      ['late/a', 'a'],
      ['late/b', 'b'],
    ]);
    const page = await visit(phone);
    await list(page, 'late/');
    await click(page, 'late/a');
    await holds(page, 'a');
    const release = await holdBack(page, 'put');
    await valueField(page).fill('mine');
    await click(page, 'Put');
    await click(page, 'late/b');
    await holds(page, 'b');
    await client.put('late/a', 'theirs');
    release();
    const notice = (await page.getByText('A write to "late/a" has failed.').boundingBox())!;
    expect(notice.y).toBeGreaterThanOrEqual(0);
    expect(notice.y + notice.height).toBeLessThanOrEqual(phone.viewport.height);
    await saveScreenshot(page, 'editor-late');
    expect(await page.getByRole('region', { name: 'One key' }).innerText()).not.toMatch(/Not stored|late\/a/);
    await click(page, 'Show');
    await refuses(page, 'Not stored');
    await holds(page, 'mine');
  });
});

const hasFocus = (page: Page) => page.locator('.editor:focus').waitFor();

async function refuses(page: Page, reason: string): Promise<void> {
  await page.getByText('Asking…').waitFor({ state: 'hidden' });
  await shows(page, reason);
}
