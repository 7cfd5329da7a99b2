/** Narrows the result of a conditional put to that of one with `ifAbsent`, which is refused only if an entry is in the way. */
export type ClaimResult<Result> = Result extends { readonly applied: false; readonly current: infer Entry }
  ? { readonly applied: false; readonly current: NonNullable<Entry> }
  : Result;
