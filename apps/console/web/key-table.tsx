import type { KeyRow, KeyText } from '../src/api.js';
import { formatBytes, formatDuration, formatTime, idOf } from './format.ts';

export interface KeyTableProps {
  readonly rows: readonly KeyRow[];
  /** The time on the node's clock, which decides when keys expire. */
  readonly nowMs: number;
  readonly opened: KeyText;
  readonly onOpen: (key: KeyText) => void;
}

export function KeyTable({ rows, nowMs, opened, onOpen }: KeyTableProps) {
  return (
    <table class="keys">
      <thead>
        <tr>
          <th>Key</th>
          <th>Value</th>
          <th class="number">Size</th>
          <th class="number">Expires</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ preview, bytes, expiresAtMs, ...key }) => (
          <tr key={idOf(key)} aria-current={idOf(opened) === idOf(key)}>
            <th scope="row">
              <button title={key.key} onClick={() => onOpen(key)}>
                <span dir="auto">{key.key}</span>
              </button>
              {key.isEscaped === true && <small class="muted">escaped</small>}
            </th>
            <td class="preview" dir="auto" title={preview}>
              {preview}
            </td>
            <td class="number muted">{formatBytes(bytes)}</td>
            <Expiry expiresAtMs={expiresAtMs} nowMs={nowMs} />
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** The watch reports an expiry about two seconds late, so a row says "now" for a few seconds. */
function Expiry({ expiresAtMs, nowMs }: Readonly<Record<'expiresAtMs' | 'nowMs', number>>) {
  if (expiresAtMs === 0) return <td class="number muted expiry never">never</td>;
  const leftMs = expiresAtMs - nowMs;
  return (
    <td class="number expiry" title={formatTime(expiresAtMs)}>
      {leftMs < 2_000 ? 'now' : `in ${formatDuration(leftMs)}`}
    </td>
  );
}
