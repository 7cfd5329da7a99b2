import type { ValueText, ValueView } from '../src/api.js';
import { formatBytes, formatTime } from './format.ts';
import type { KeyEditor } from './key-editor.ts';

interface FieldProps {
  readonly editor: KeyEditor;
}

export const encodingNames = { plain: '', escaped: ', escaped', base64: ', in Base64' } as const;

const empty: ValueText = { text: '', encoding: 'plain' };

export function ValueField({ editor }: FieldProps) {
  const { draft, stored } = editor.state;
  const { text, encoding } = draft ?? stored ?? empty;
  const isCut = draft === undefined && stored?.isCut === true;
  return (
    <>
      <label>
        Value{encodingNames[encoding]}
        <textarea
          value={text}
          onInput={(event) => editor.edit({ text: event.currentTarget.value, encoding })}
          readOnly={isCut}
          rows={6}
          autocapitalize="off"
          autocorrect="off"
          spellcheck={false}
        />
      </label>
      {encoding === 'escaped' && (
        <p class="muted">\xNN is a byte, such as \x0d for a carriage return, and \\ is a backslash.</p>
      )}
      {stored && <p class="muted">{factsOf(stored)}</p>}
      {isCut && <LoadWhole editor={editor} />}
      {(isCut || encoding !== 'plain') && (
        <p>
          <button type="button" onClick={() => editor.edit(empty)}>
            Replace with new text
          </button>
        </p>
      )}
    </>
  );
}

export function LoadWhole({ editor }: FieldProps) {
  return (
    <p class="row warn">
      Only the beginning is shown.
      <button type="button" onClick={() => editor.loadWhole()}>
        Load all
      </button>
    </p>
  );
}

function factsOf({ found, bytes, expiresAtMs }: ValueView): string {
  if (!found) return 'Not found.';
  return `${formatBytes(bytes)}, ${expiresAtMs === 0 ? 'never expires' : `expires ${formatTime(expiresAtMs)}`}`;
}

const unitsMs = { seconds: 1_000, minutes: 60_000, hours: 3_600_000, days: 86_400_000 };

export function ExpiryField({ editor }: FieldProps) {
  const { expiry } = editor.state;
  const choose = (unit: string): void =>
    editor.chooseExpiry(
      unit === 'keep' ? undefined : { unitMs: Number(unit), amount: expiry?.amount ?? '1' },
    );
  return (
    <div class="expiry-choice">
      <label>
        Expiry
        <select value={expiry?.unitMs ?? 'keep'} onChange={(event) => choose(event.currentTarget.value)}>
          <option value="keep">Unchanged</option>
          <option value={0}>Never</option>
          {Object.entries(unitsMs).map(([unit, unitMs]) => (
            <option key={unit} value={unitMs}>
              In {unit}
            </option>
          ))}
        </select>
      </label>
      {expiry !== undefined && expiry.unitMs > 0 && (
        <label>
          How many
          <input
            type="number"
            min={1}
            required
            value={expiry.amount}
            onInput={(event) => editor.chooseExpiry({ ...expiry, amount: event.currentTarget.value })}
          />
        </label>
      )}
    </div>
  );
}
