/** Every limit of this package, with its reason. */

/**
 * The default of `keyBytesMax`. Level has no limit on keys, so this is the most that the record
 * format allows.
 */
export const levelKeyBytesMaxDefault = 65_535;

/** `clear` deletes this many keys in one batch, which takes about a millisecond. */
export const levelKeysPerBatch = 1_000;
