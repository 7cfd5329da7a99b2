import type { Explanation, ValueView } from '../src/api.js';
import { formatBytes, formatTime } from './format.ts';

export interface Lookup {
  readonly key: string;
  /** Confirms the put or delete that preceded the lookup. */
  readonly done?: string | undefined;
  readonly value: ValueView | Error;
  readonly explanation: Explanation | Error;
}

export function KeyResult({ result }: { readonly result: Lookup | Error }) {
  if (result instanceof Error) return <p class="alert">{result.message}</p>;
  const { key, done, value, explanation } = result;
  return (
    <>
      {done !== undefined && <p class="good">{done}</p>}
      <h3>{key}</h3>
      {value instanceof Error ? <p class="alert">{value.message}</p> : <Value {...value} />}
      {explanation instanceof Error ? (
        <p class="muted">Its copies are not shown. {explanation.message}</p>
      ) : (
        <Copies {...explanation} />
      )}
    </>
  );
}

function Value({ found, text, isBase64, isCut, bytes, expiresAtMs }: ValueView) {
  if (!found) return <p>Not found.</p>;
  return (
    <>
      <pre tabIndex={0}>{text}</pre>
      <p class="muted">
        {formatBytes(bytes)}
        {isBase64 && ', shown as base64'}
        {isCut && ', only the beginning is shown'}
        {expiresAtMs !== 0 && `, expires ${formatTime(expiresAtMs)}`}
      </p>
    </>
  );
}

function Copies({ partition, verdict, replicas }: Explanation) {
  return (
    <>
      <p>
        Partition {partition}. {verdict}
      </p>
      <div class="scroll" role="region" aria-label="Copies" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th>Owner</th>
              <th>Holds</th>
              <th>Version</th>
            </tr>
          </thead>
          <tbody>
            {replicas.map(({ member, state, wins, version, writtenAtMs, issuedBy }) => (
              <tr key={member}>
                <th scope="row">{member}</th>
                <td class={wins ? 'good' : 'muted'}>{wins ? `${state}, wins` : state}</td>
                <td>
                  {version}
                  {writtenAtMs !== undefined && (
                    <small class="muted">
                      {formatTime(writtenAtMs)} by {issuedBy}
                    </small>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}
