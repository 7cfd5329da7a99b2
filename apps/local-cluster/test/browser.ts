import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';

import { type Browser, chromium, type Page } from 'playwright-core';

const { KV_TEST_CHROMIUM: named, KV_TEST_SCREENSHOTS: screenshots, PATH: path = '' } = process.env;

export const chromiumPath =
  named ??
  ['chromium', 'google-chrome']
    .flatMap((name) => path.split(delimiter).map((folder) => join(folder, name)))
    .find((file) => existsSync(file));

export function launchBrowser(): Promise<Browser> {
  // It looks up no name, so it reaches nothing but the nodes.
  const args = [
    '--disable-gpu',
    '--disable-quic',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ];
  return chromium.launch({ executablePath: chromiumPath!, args });
}

/** Saves a screenshot for people to look at, if a folder for screenshots is set. */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  if (screenshots !== undefined)
    await page.screenshot({ path: join(screenshots, `${name}.png`), fullPage: true, caret: 'initial' });
}
