import type { Explanation } from '../src/api.js';
import { formatTime } from './format.ts';
import type { EditorState, KeyEditor } from './key-editor.ts';
import { encodingNames, LoadWhole } from './value-fields.tsx';

export function Outcome({ stored, draft, pending, outcome, staleReason }: EditorState) {
  const isDone = typeof outcome === 'string' && pending === 0;
  return (
    <>
      {pending > 0 && <p class="muted">Asking…</p>}
      {outcome instanceof Error && <p class="alert">{outcome.message}</p>}
      {isDone && draft === undefined && <p class="good">{outcome}</p>}
      {isDone && draft !== undefined && (
        <p class="warn">{outcome} What you have typed since is not stored yet.</p>
      )}
      {staleReason !== undefined && (
        <p class="warn">
          The value {stored === undefined ? 'is not loaded yet' : 'may be out of date'}. {staleReason}
        </p>
      )}
    </>
  );
}

/** Overwriting has a button of its own, so that a double click on Put cannot overwrite a value unseen. */
export function Conflict({ editor }: { readonly editor: KeyEditor }) {
  const { found, text, encoding, isCut } = editor.state.stored!;
  return (
    <div class="conflict stack">
      {found ? (
        <>
          <p>The key now holds this{encodingNames[encoding]}:</p>
          <pre tabIndex={0} dir="auto">
            {text}
          </pre>
          {isCut && <LoadWhole editor={editor} />}
        </>
      ) : (
        <p>
          The key has expired or was deleted. If you create it again, it expires only if you choose an expiry.
        </p>
      )}
      <p>
        <button value="overwrite">{found ? 'Overwrite with my text' : 'Create it again'}</button>
      </p>
    </div>
  );
}

/** Offers to repeat a write that another client has outrun. */
export function Force({ outrun }: EditorState) {
  if (outrun === undefined) return null;
  return (
    <p>
      <button value="force" class="bad" formNoValidate={outrun === 'delete'}>
        {outrun === 'delete' ? 'Delete' : 'Overwrite'} whatever it holds
      </button>
    </p>
  );
}

export function Copies({ explanation }: { readonly explanation: Explanation | Error }) {
  if (explanation instanceof Error)
    return <p class="muted">Its copies are not shown. {explanation.message}</p>;
  const { partition, verdict, replicas } = explanation;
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
