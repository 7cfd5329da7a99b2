/**
 * Whether text that was given as the path of a file looks like a key, a token or a secret. People give those by mistake where a file
 * is expected, and the message about the missing file must not repeat them.
 */
export function looksLikeSecret(path: string): boolean {
  return /\n|-----|[\w+=-]{40}|[A-Za-z\d+/=\s]{60}/.test(path);
}
