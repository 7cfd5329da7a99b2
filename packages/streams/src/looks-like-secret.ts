/**
 * Whether text that was given as the path of a file looks like a key, a token or a secret. People give those by mistake where a file
 * is expected, and the message about the missing file must not repeat them.
 */
export function looksLikeSecret(path: string): boolean {
  return /\n|-----|[\w+=-]{40}|[A-Za-z\d+/=\s]{60}/.test(path);
}

/** Hides the credentials of URLs, and the tokens of `kv users add`, in a message that may quote a misplaced argument. */
export function withoutSecrets(message: string): string {
  return (
    message
      // Commander lists excess arguments, and a stray space can make a secret one of them.
      .replace(/(Expected \d+ arguments? but got \d+): .*\./s, '$1.')
      // Messages that explain the form of a URL have a placeholder there.
      .replaceAll(/:\/\/(?!:(?:TOKEN|PASSWORD)@)(?:\S{0,4096}(?=@)|:[^\s'":]+)/g, '://***')
      // Unlike a long host name, a token's random part has letters of both cases.
      .replaceAll(/\.[\w-]{43,}/g, (part) => (/[a-z]/.test(part) && /[A-Z]/.test(part) ? '.***' : part))
  );
}
