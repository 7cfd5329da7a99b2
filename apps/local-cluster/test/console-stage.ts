/** Three nodes and a browser for the tests of the console, and the steps that those tests share. */
import { isDeepStrictEqual } from 'node:util';

import { beforeAll, describe } from '@jest/globals';
import { KvClient, type KvClientOptions } from '@kv/client';
import {
  type APIRequestContext,
  type Browser,
  type BrowserContextOptions,
  type Page,
  request,
} from 'playwright-core';

import { createLocalNode, type LocalNode } from '../src/node-process.js';
import { findFreePorts, portsFrom } from '../src/ports.js';
import { chromiumPath, launchBrowser } from './browser.js';
import { eventually } from './eventually.js';
import { kvEnvironment, runKv } from './run-command.js';
import { ampleMs, createStage, type Stage } from './stage.js';
import { trialSecurity } from './trial-security.js';

/** Declares the tests twice: for a cluster with default settings, and for one with users and TLS. */
export function describeConsole(title: string, declare: (site: ConsoleSite) => void): void {
  if (chromiumPath === undefined)
    process.stderr.write('the console is not tested: no chromium on PATH, and no KV_TEST_CHROMIUM\n');
  (chromiumPath === undefined ? describe.skip : describe).each([
    ['without users', false],
    ['with users and TLS', true],
  ])(`${title} %s (needs Chromium)`, (_, isSecured) => {
    const site = new ConsoleSite(createStage(), isSecured);
    beforeAll(() => site.start());
    declare(site);
  });
}

const nodeCount = 3;

type UserName = 'ops' | 'reader' | 'shop' | 'mailer' | 'monitor';

class ConsoleSite {
  readonly isSecured: boolean;
  nodes: readonly LocalNode[] = [];
  readonly #stage: Stage;
  #urls: readonly string[] = [];
  #tokens: Record<UserName, string> = { ops: '', reader: '', shop: '', mailer: '', monitor: '' };
  #credentials: Pick<KvClientOptions, 'token' | 'tls'> = {};
  #browser!: Browser;
  #http!: APIRequestContext;

  constructor(stage: Stage, isSecured: boolean) {
    this.#stage = stage;
    this.isSecured = isSecured;
  }

  /** The console of the first node. */
  get url(): string {
    return this.#urls[0]!;
  }

  async start(): Promise<void> {
    const flags = this.isSecured ? await this.#secure() : [];
    const firstPort = await findFreePorts(2 * nodeCount);
    const ports = portsFrom(firstPort, nodeCount);
    const httpPorts = portsFrom(firstPort + nodeCount, nodeCount);
    const peers = ports.map((port, index) => `node${index + 1}@127.0.0.1:${port}`).join();
    this.#urls = httpPorts.map((port) => `${this.isSecured ? 'https' : 'http'}://127.0.0.1:${port}/`);
    this.nodes = await Promise.all(
      ports.map(async (port, index) => {
        const own = ['--peers', peers, '--http-port', String(httpPorts[index]), '--quota', 'report:=1000000'];
        const dataDirectory = await this.#stage.directory();
        return createLocalNode({
          id: `node${index + 1}`,
          port,
          dataDirectory,
          arguments: [...own, ...flags],
        });
      }),
    );
    this.#stage.atEnd(() => Promise.all(this.nodes.map((node) => node.kill())));
    for (const node of this.nodes) node.start();
    this.#browser = await launchBrowser();
    this.#stage.atEnd(() => this.#browser.close());
    this.#http = await request.newContext({ ignoreHTTPSErrors: true });
    this.#stage.atEnd(() => this.#http.dispose());
    for (const index of this.nodes.keys())
      await eventually('the node serves', () =>
        this.ask('readyz', index).then(
          (answer) => answer.ok(),
          () => false,
        ),
      );
  }

  /** Opens a page, and closes those of earlier tests. */
  readonly newPage = async (
    options: BrowserContextOptions = {},
    username: UserName = 'ops',
  ): Promise<Page> => {
    for (const context of this.#browser.contexts()) await context.close();
    const login = {
      httpCredentials: { username, password: this.#tokens[username] },
      ignoreHTTPSErrors: true,
    };
    const page = await this.#browser.newPage({ ...(this.isSecured && login), ...options });
    page.setDefaultTimeout(ampleMs);
    return page;
  };

  /** Opens the console in a new page. */
  readonly visit = async (options?: BrowserContextOptions, username?: UserName): Promise<Page> => {
    const page = await this.newPage(options, username);
    await page.goto(this.url);
    return page;
  };

  ask(path: string, nodeIndex = 0) {
    const headers = this.isSecured ? { authorization: `Bearer ${this.#tokens.ops}` } : {};
    return this.#http.get(this.#urls[nodeIndex]! + path, { headers });
  }

  /** Without routing, the client talks only to the first node. */
  client({ routing = true } = {}): KvClient {
    return this.#stage.client(this.#endpoints.slice(0, routing ? nodeCount : 1), this.#credentials);
  }

  /** Runs the kv command as the user `ops`. */
  kv(...words: string[]) {
    return runKv([...words, '--timeout-ms', String(ampleMs)], {
      env: kvEnvironment(this.#endpoints, this.#credentials),
    });
  }

  binaryClient() {
    const encodings = { keyEncoding: 'binary', valueEncoding: 'binary' } as const;
    const client = new KvClient(this.#endpoints, { ...this.#credentials, ...encodings, timeoutMs: ampleMs });
    this.#stage.atEnd(() => client.close());
    return client;
  }

  get #endpoints(): string[] {
    return this.nodes.map(({ address }) => address);
  }

  /** Creates certificates and users, and returns the nodes' flags for them. */
  async #secure(): Promise<string[]> {
    const { path, token, tls } = await trialSecurity(this.#stage);
    const add = async (...words: string[]): Promise<string> =>
      (await runKv(['users', 'add', path('users.yaml'), ...words])).stdout.trim();
    this.#tokens = {
      ops: token.trim(),
      reader: await add('reader', '--read', 'greet'),
      shop: await add('shop', '--read', '', '--write', 'cart:'),
      mailer: await add('mailer', '--read', 'queue:mail:'),
      monitor: await add('monitor'),
    };
    this.#credentials = { token, tls: { caFile: tls.caFile } };
    return [
      ...['--users', path('users.yaml'), '--cluster-secret', path('cluster.secret')],
      ...['--tls-ca', path('ca.crt'), '--tls-cert', path('node.crt'), '--tls-key', path('node.key')],
    ];
  }
}

export const shows = (page: Page, text: string | RegExp) => page.getByText(text).first().waitFor();
export const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
export const keyField = (page: Page) => page.getByLabel('Key', { exact: true });
export const valueField = (page: Page) => page.locator('textarea');

export const buttonsOf = (page: Page, region: string) =>
  page.getByRole('region', { name: region, exact: true }).getByRole('button').allTextContents();

export async function lookUp(page: Page, key: string): Promise<void> {
  await keyField(page).fill(key);
  await click(page, 'Look up');
  await shows(page, /B, (never )?expires|^Not found/);
}

export async function put(page: Page): Promise<void> {
  await click(page, 'Put');
  await shows(page, /^Stored\.$/);
}

/** Keeps the page's requests of one route from the node, until the returned function is called. */
export async function holdBack(page: Page, route: string): Promise<() => void> {
  let release!: () => void;
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(`**/api/${route}`, (request) => released.then(() => request.fallback()));
  return release;
}

export const holds = (page: Page, text: string) =>
  eventually(
    `the editor holds ${text.slice(0, 100)}`,
    async () => (await valueField(page).inputValue()) === text,
  );

export async function list(page: Page, prefix: string): Promise<void> {
  await page.getByLabel('Prefix').fill(prefix);
  await click(page, 'List');
}

export const lists = (page: Page, keys: readonly string[]) =>
  eventually(`the list is ${keys.join()}`, async () =>
    isDeepStrictEqual(await page.locator('.keys button').allTextContents(), keys),
  );
