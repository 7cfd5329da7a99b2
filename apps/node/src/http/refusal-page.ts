/** The page that a browser gets in place of the console. It needs no other file, because those would be refused too. */
import type { KvError } from '@kv/errors';

import type { HttpResponse } from './http.js';

/** What the caller has failed to show. */
export type MissingProof = 'token' | 'certificate';

const advice: Readonly<Record<MissingProof, string>> = {
  token: `<p>Reload this page, and enter your token as the password. The user name does not matter.</p>
<p>A token is the line that <code>kv users add</code> has printed. If yours is lost, ask the cluster's operator for a new one.</p>`,
  certificate: `<ol>
<li>Get a client certificate and its key from the cluster's operator. <code>kv certs create</code> writes them as <code>client.crt</code> and <code>client.key</code>.</li>
<li>Pack them into one file: <code>openssl pkcs12 -export -in client.crt -inkey client.key -out client.p12</code></li>
<li>Import <code>client.p12</code> in the certificate settings of your browser.</li>
<li>Restart the browser, open this page again, and choose that certificate.</li>
</ol>`,
};

export function refusalPage(
  { message }: KvError,
  status: number,
  missing: MissingProof | undefined,
): HttpResponse {
  const body = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>kv console</title>
<style>body { max-width: 44em; margin: 2em auto; padding: 0 1em; font: 1rem/1.6 system-ui, sans-serif }</style>
<h1>${missing === undefined ? 'The kv console cannot be opened' : `The kv console needs your ${missing}`}</h1>
<p>The node says: ${message.replace(/[&<]/g, (character) => `&#${character.charCodeAt(0)};`)}.</p>
${missing === undefined ? '' : advice[missing]}
`;
  const headers = {
    'content-type': 'text/html; charset=utf-8',
    'content-security-policy': "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
  };
  return { status, headers, body };
}
