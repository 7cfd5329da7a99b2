/** Parses a number of bytes, which may have a unit. As in Kubernetes, `G` and `GB` are powers of 1000, and `Gi` and `GiB` powers of 1024. */
export function parseSize(text: string): number | undefined {
  const [, amount, letter, binary] = /^(\d+|\d*\.\d+(?= ?[kmgt])) ?(?:([kmgt])(i)?)?b?$/i.exec(text) ?? [];
  const power = letter === undefined ? 0 : 1 + 'kmgt'.indexOf(letter.toLowerCase());
  const bytes = Math.round(Number(amount) * (binary === undefined ? 1000 : 1024) ** power);
  return Number.isSafeInteger(bytes) ? bytes : undefined;
}
