const boundNames = ['prefix', 'gt', 'gte', 'lt', 'lte'] as const;

/** @throws TypeError if a bound of `clear` is present but undefined, because a variable that was never set would widen the range */
export function refuseUnsetBounds(range: Partial<Record<(typeof boundNames)[number], unknown>>): void {
  const unset = boundNames.find((name) => name in range && range[name] === undefined);
  if (unset === undefined) return;
  throw new TypeError(
    `${unset}: clear takes no bound that is undefined, because it would delete more keys; give it a value, or leave it out; clear() deletes all keys`,
  );
}
