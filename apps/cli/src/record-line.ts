import type { ExportMarks, RecordLine, StoredRecord } from '@kv/cli-core';
import { checkedLifetimeMs, type Lifetime } from '@kv/client';
import { KvError } from '@kv/errors';

import { base64Of, bytesOfBase64, textOf } from './bytes.js';

export type { RecordLine, StoredRecord };

/** Returns the JSON fields of a record. Bytes that are not UTF-8 go into `keyBase64` and `valueBase64`. */
export function recordFields({ key, value, expiresAtMs }: StoredRecord): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  const keyText = textOf(key);
  const valueText = textOf(value);
  // Fixed names keep an export fast: spreads and computed names take several times as long.
  if (keyText === undefined) fields['keyBase64'] = base64Of(key);
  else fields['key'] = keyText;
  if (valueText === undefined) fields['valueBase64'] = base64Of(value);
  else fields['value'] = valueText;
  if (expiresAtMs !== undefined) fields['expiresAtMs'] = expiresAtMs;
  return fields;
}

export function bytesField(name: string, bytes: Uint8Array): Record<string, string> {
  const text = textOf(bytes);
  return text === undefined ? { [`${name}Base64`]: base64Of(bytes) } : { [name]: text };
}

const knownFields = new Set([
  ...['key', 'keyBase64', 'value', 'valueBase64', 'expiresAtMs', 'ttlMs', 'tombstone'],
  ...['exportStart', 'exportEnd'],
  // `kv scan --json` and `kv storage dump` add these, which an import does not need.
  ...['version', 'stamp', 'operationId', 'file', 'batch'],
]);

/** Parses a line. For an invalid line it throws a KvError that names the problem. */
export function parseRecordLine(line: Uint8Array, nowMs: number): RecordLine {
  const text = textOf(line);
  if (text === undefined) throw invalid('is not UTF-8');
  const fields = parseObject(text);
  const key = parseBytes('key', fields);
  // Most lines have only a key and a value.
  if (fields['value'] !== undefined && Object.keys(fields).length === 2)
    return { key, value: parseBytes('value', fields), expiresAtMs: undefined };
  const expiresAtMs = parseExpiry(fields, nowMs);
  // In the output of `dump --history`, an earlier line has stored the value before this one. So an expired record must
  // delete the key.
  const hasReplaced = 'batch' in fields && expiresAtMs !== undefined && expiresAtMs <= nowMs;
  const ignoredFields = Object.keys(fields).filter((name) => !knownFields.has(name));
  const marks = parseMarks(fields);
  if (isTombstone(fields) || hasReplaced)
    return { key, value: undefined, expiresAtMs: undefined, ignoredFields, marks };
  return { key, value: parseBytes('value', fields), expiresAtMs, ignoredFields, marks };
}

/** The tombstones of a dump have no value. So on a line with a value, only `true` itself deletes. */
function isTombstone({ tombstone, value, valueBase64 }: Record<string, unknown>): boolean {
  return tombstone === true || (isSet(tombstone) && (value ?? valueBase64 ?? undefined) === undefined);
}

function parseMarks({ exportStart, exportEnd }: Record<string, unknown>): ExportMarks | undefined {
  if (exportStart === undefined && exportEnd === undefined) return undefined;
  const records = typeof exportEnd === 'string' ? Number(exportEnd) : exportEnd;
  return {
    exportStart: isSet(exportStart),
    exportEnd: typeof records === 'number' && records > 0 ? records : undefined,
  };
}

/** A file that has passed through a data frame or a spreadsheet has `1.0` or `"TRUE"` in the place of `true`. */
function isSet(flag: unknown): boolean {
  return flag === true || flag === 1 || (typeof flag === 'string' && /^(true|1(\.0)?)$/i.test(flag));
}

function parseObject(text: string): Record<string, unknown> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    throw invalid('is not JSON');
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed))
    throw invalid('is not a JSON object');
  return parsed as Record<string, unknown>;
}

export function parseBytes(name: 'key' | 'value', fields: Record<string, unknown>): Uint8Array {
  // A data frame writes null for each field that only other records have.
  const text = (name === 'key' ? fields['key'] : fields['value']) ?? undefined;
  const base64 = (name === 'key' ? fields['keyBase64'] : fields['valueBase64']) ?? undefined;
  if (text !== undefined && base64 !== undefined) throw invalid(`has both ${name} and ${name}Base64`);
  if (typeof text === 'string') {
    if (loneSurrogate.test(text)) throw invalid(`: ${name} holds half of a surrogate pair`);
    return Buffer.from(text);
  }
  if (text !== undefined) throw invalid(`: ${name} is not a string`);
  if (base64 === undefined && fields[name] === null) throw invalid(`: ${name} is not a string`);
  if (base64 === undefined) throw invalid(`has neither ${name} nor ${name}Base64`);
  const bytes = typeof base64 === 'string' ? bytesOfBase64(base64) : undefined;
  if (bytes === undefined) throw invalid(`: ${name}Base64 is not base64`);
  return bytes;
}

/**
 * The names that other tools give to an expiry, in units that cannot be guessed. They are refused, because ignoring
 * them would keep the value for ever.
 */
const foreignExpiry = /^(p?ttl|exp$|expir|max[-_]?age|lifetime)/i;

function parseExpiry(fields: Record<string, unknown>, nowMs: number): number | undefined {
  const { ttlMs, expiresAtMs } = fields;
  const foreign = Object.keys(fields).find(
    (name) => name !== 'ttlMs' && name !== 'expiresAtMs' && foreignExpiry.test(name) && fields[name] !== null,
  );
  if (foreign !== undefined) {
    throw invalid(
      `: ${foreign} is not read; expiresAtMs in Unix milliseconds, or ttlMs, says when a value expires`,
    );
  }
  // In a file, as in gRPC, 0 means no expiry.
  if (ttlMs === 0 && (expiresAtMs ?? undefined) === undefined) return undefined;
  const lifetime = { ttlMs: ttlMs ?? undefined, expiresAtMs: expiresAtMs ?? undefined };
  const leftMs = checkedLifetimeMs(lifetime as Lifetime, () => nowMs);
  // A past date stays as it is, so that the record is expired by every later reading of the clock, even one
  // that is set back.
  if (leftMs === undefined) return expiresAtMs as number;
  return leftMs === 0 ? undefined : nowMs + leftMs;
}

const loneSurrogate = /\p{Surrogate}/u;

function invalid(what: string): KvError {
  return new KvError('invalid-argument', what.startsWith(':') ? what.slice(2) : `the line ${what}`, {
    outcome: 'not-applied',
  });
}
