import { expect, it } from '@jest/globals';
import type { Locator, Page } from 'playwright-core';

import { saveScreenshot } from './browser.js';
import {
  click,
  describeConsole,
  holdBack,
  holds,
  keyField,
  list,
  lookUp,
  put,
  shows,
  valueField,
} from './console-stage.js';
import { eventually } from './eventually.js';

const withClipboard = { permissions: ['clipboard-read', 'clipboard-write'] };

describeConsole("the user's text in the console", (site) => {
  const { visit } = site;

  it.each([
    ['CRLF', 'C:\\\\x41\r\nb\r\n'],
    ['lone CR', 'a\rb'],
    ['NUL and byte order mark', '\ufeffa\0'],
  ])('stores each pasted byte, where the cursor is: %s', async (name, pasted) => {
    const page = await visit(withClipboard);
    await keyField(page).fill(`pasted/${name}`);
    await valueField(page).fill('\\<>\\');
    for (const key of ['ArrowLeft', 'ArrowLeft']) await page.keyboard.press(key);
    await paste(valueField(page), pasted);
    await shows(page, 'They are kept, and shown as escapes.');
    // A phone's keyboard inserts its clipboard without a paste.
    await page.keyboard.insertText(pasted);
    await page.keyboard.type('!');
    await saveScreenshot(page, 'editor-pasted');
    await put(page);
    expect(await site.binaryClient().get(Buffer.from(`pasted/${name}`))).toEqual(
      Buffer.from(`\\<${pasted}${pasted}!>\\`),
    );
  });

  it('turns pasted line ends into line feeds only on request, and escapes those of a key', async () => {
    const page = await visit(withClipboard);
    await paste(keyField(page), 'two\r\nlines');
    expect(await keyField(page).inputValue()).toBe('two\\x0d\\x0alines');
    await paste(valueField(page), 'a\\x0d\nb\r\n');
    await click(page, 'Turn CRLF into LF');
    await holds(page, 'a\\x0d\nb\n');
    await put(page);
    expect(await site.client().get('two\r\nlines')).toBe('a\\x0d\nb\n');
  });

  it('undoes and redoes a paste with CRLF, together with the escapes that it has brought', async () => {
    const page = await visit(withClipboard);
    await keyField(page).fill('undone');
    await paste(keyField(page), 'two\r\nlines');
    await page.keyboard.press('Control+z');
    expect([await keyField(page).inputValue(), await page.getByLabel('Escaped key').isChecked()]).toEqual([
      'undone',
      false,
    ]);
    await valueField(page).fill('C:\\');
    await paste(valueField(page), 'a\r\n');
    const pasted = 'C:\\\\a\\x0d\n';
    await page.keyboard.type('b');
    for (const [keys, text] of [
      ['Control+z', pasted],
      ['Control+z', 'C:\\'],
      ['Control+Shift+z', pasted],
      ['Control+z', 'C:\\'],
    ] as const) {
      await page.keyboard.press(keys);
      await holds(page, text);
    }
    await put(page);
    expect(await site.client().get('undone')).toBe('C:\\');
  });

  it.each(['\n', '\r\n'])('finds a key that was copied with its line end %j', async (end) => {
    await site.client().put('copied', 'found');
    const page = await visit(withClipboard);
    await paste(keyField(page), `copied${end}`);
    await click(page, 'Look up');
    await holds(page, 'found');
  });

  it('keeps the backslashes of a second paste, after the first has brought escapes', async () => {
    const json = JSON.stringify({ path: 'C:\\new' });
    const page = await visit(withClipboard);
    await keyField(page).fill('pasted twice');
    await paste(valueField(page), 'a\r\n');
    await shows(page, 'They are kept, and shown as escapes.');
    await paste(valueField(page), json);
    await put(page);
    expect(await site.client().get('pasted twice')).toBe(`a\r\n${json}`);
  });

  it('says that backslashes which are pasted into escaped text are escapes', async () => {
    const page = await visit(withClipboard);
    await format(page).selectOption('Escaped');
    await paste(valueField(page), '\\\\server');
    await shows(page, 'The pasted backslashes are read as escapes.');
  });

  it('tells a phone not to correct the words of a value', async () => {
    expect(await valueField(await visit()).getAttribute('autocorrect')).toBe('off');
  });

  it('creates a binary value, and shows the same bytes in each format that holds them', async () => {
    const client = site.binaryClient();
    const page = await visit();
    await format(page).selectOption('Base64');
    await keyField(page).fill('binary');
    await valueField(page).fill('Yf8A');
    await format(page).selectOption('Escaped');
    await holds(page, 'a\\xff\\x00');
    await format(page).selectOption('Text');
    await shows(page, 'this value has bytes that plain text cannot show');
    expect(await format(page).inputValue()).toBe('escaped');
    await put(page);
    expect(await client.get(Buffer.from('binary'))).toEqual(Buffer.of(0x61, 0xff, 0));

    await client.put(Buffer.from('words'), 'hi');
    await lookUp(page, 'words');
    await format(page).selectOption('Base64');
    await holds(page, 'aGk=');
    await client.put(Buffer.from('words'), 'ho');
    await holds(page, 'aG8=');
    await valueField(page).fill('not Base64!');
    await format(page).selectOption('Text');
    await shows(page, 'The format was not changed: expected Base64.');
    await holds(page, 'not Base64!');
  });

  it('keeps unsaved text with its key through a keystroke, a tick, a click on a row and Back', async () => {
    const client = site.client();
    await client.putMany([
      ['kept/\\a', 'a'],
      ['kept/b', 'b'],
    ]);
    const page = await visit();
    await list(page, 'kept/');
    await click(page, 'kept/\\a');
    await holds(page, 'a');
    await valueField(page).fill('mine');
    const tick = page.getByLabel('Escaped key');
    const ways: [leave: () => Promise<unknown>, shown: string, comeBack: () => Promise<unknown>][] = [
      [
        () =>
          keyField(page)
            .press('End')
            .then(() => page.keyboard.press('x')),
        '',
        () => page.keyboard.press('Backspace'),
      ],
      [() => tick.check(), '', () => tick.uncheck()],
      [() => click(page, 'kept/b'), 'b', () => click(page, 'kept/\\a')],
      [() => page.goBack(), 'b', () => click(page, 'Show')],
    ];
    for (const [leave, shown, comeBack] of ways) {
      await leave();
      await holds(page, shown);
      await shows(page, 'Your text for "kept/\\a" is not stored yet.');
      await saveScreenshot(page, 'editor-unsaved');
      await comeBack();
      await holds(page, 'mine');
    }
    await put(page);
    expect(await client.get('kept/\\a')).toBe('mine');
  });

  it("asks before a reload drops any key's unsaved text, and only then", async () => {
    const page = await visit();
    const questions: string[] = [];
    page.on('dialog', (dialog) => {
      questions.push(dialog.type());
      void dialog.dismiss();
    });
    await lookUp(page, 'reloaded');
    await valueField(page).fill('mine');
    await lookUp(page, 'another');
    await page.evaluate('location.reload()');
    await eventually('the browser asks', () => questions.length === 1);
    await click(page, 'Show');
    await holds(page, 'mine');
    await put(page);
    await page.reload();
    expect(questions).toEqual(['beforeunload']);
  });

  it('moves the text for a new key to another name only on request, and deletes another key meanwhile', async () => {
    const client = site.client();
    await client.put('existing', 'old');
    const page = await visit();
    await valueField(page).fill('new');
    await keyField(page).pressSequentially('mistyped');
    await click(page, 'Look up');
    await holds(page, 'new');
    await lookUp(page, 'existing');
    await holds(page, 'old');
    page.once('dialog', (dialog) => void dialog.accept());
    await click(page, 'Delete');
    await shows(page, /^Deleted\.$/);
    await keyField(page).fill('corrected');
    await click(page, 'Move here');
    await put(page);
    expect(await client.getMany(['existing', 'mistyped', 'corrected'])).toEqual([
      undefined,
      undefined,
      'new',
    ]);
    expect(await page.getByText('is not stored yet').count()).toBe(0);
  });

  it('asks before a delete drops unsaved text', async () => {
    await site.client().put('doomed', 'old');
    const page = await visit();
    await valueField(page).fill('typed before the key');
    await lookUp(page, 'doomed');
    const asked = page.waitForEvent('dialog').then((dialog) => dialog.accept().then(() => dialog.message()));
    await click(page, 'Delete');
    expect(await asked).toBe('Delete the key "doomed", and discard your text?');
    await shows(page, /^Deleted\.$/);
  });

  it.each(['failed', 'repeated'])(
    'says that a write may have taken effect if its answer is lost: request %s',
    async (fate) => {
      const key = `unknown/${fate}`;
      const page = await visit();
      await page.route('**/api/put', async (route) => {
        await route.fetch();
        await (fate === 'failed' ? route.abort() : route.continue());
      });
      const release = await holdBack(page, 'put');
      await keyField(page).fill(key);
      await valueField(page).fill('mine');
      await click(page, 'Put');
      await keyField(page).fill('another');
      release();
      await shows(page, `A write to "${key}" was not confirmed. It may have taken effect.`);
      expect(await site.client().get(key)).toBe('mine');
      await click(page, 'Show');
      await shows(page, 'The write may have taken effect.');
      await page.locator('pre', { hasText: 'mine' }).waitFor();
    },
  );

  it('does not call the text of an unconfirmed write unstored', async () => {
    const page = await visit();
    for (const route of ['put', 'get']) await page.route(`**/api/${route}`, (request) => request.abort());
    await keyField(page).fill('unconfirmed');
    await valueField(page).fill('mine');
    await click(page, 'Put');
    await shows(page, 'The write may have taken effect.');
    await keyField(page).fill('another');
    await shows(page, 'Your text for "unconfirmed" may or may not be stored.');
  });

  it('says that a put was not stored, even if the key had that very value before', async () => {
    await site.client().put('equal', 'on');
    const page = await visit();
    await keyField(page).fill('equal');
    await valueField(page).fill('on');
    await click(page, 'Put');
    await shows(page, 'Not stored, because the key already has a value.');
  });

  it('says that a put was not stored if the key has got its value, but not its expiry', async () => {
    const page = await visit();
    await page.route('**/api/put', (route) =>
      site
        .client()
        .put('lasting', 'on')
        .then(() => route.fallback()),
    );
    await keyField(page).fill('lasting');
    await valueField(page).fill('on');
    await page.getByLabel('Expiry').selectOption('In hours');
    await click(page, 'Put');
    await shows(page, 'Not stored, because the key already has a value.');
  });
});

const format = (page: Page) => page.getByLabel('Format');

async function paste(field: Locator, text: string): Promise<void> {
  await field.page().evaluate(`navigator.clipboard.writeText(${JSON.stringify(text)})`);
  await field.press('Control+v');
}
