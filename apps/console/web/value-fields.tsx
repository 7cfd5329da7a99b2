import { useLayoutEffect, useMemo, useState } from 'preact/hooks';

import type { Encoding, ValueText, ValueView } from '../src/api.js';
import { fragile } from '../src/value-text.ts';
import { formatBytes, formatTime } from './format.ts';
import type { KeyEditor } from './key-editor.ts';
import { insertedBy, insertEscaped, PasteHistory } from './pasting.ts';

interface FieldProps {
  readonly editor: KeyEditor;
}

export const encodingNames = { plain: '', escaped: ', escaped', base64: ', in Base64' } as const;

/** Says what has become of the text that was last pasted. */
const pasteNotes = {
  escaped:
    'The pasted text has carriage returns or other hidden characters. They are kept, and shown as escapes.',
  backslashes: 'The pasted backslashes are read as escapes. Double each one that is to be stored.',
} as const;

export function ValueField({ editor, isEditable }: FieldProps & { readonly isEditable: boolean }) {
  const { draft, stored } = editor.state;
  const { text, encoding } = editor.shown;
  const isCut = draft === undefined && stored?.isCut === true;
  const isEncoded = stored?.found === true && stored.encoding !== 'plain' && encoding !== 'plain';
  const [paste, setPaste] = useState<keyof typeof pasteNotes>();
  const isEscapedDraft = draft?.encoding === 'escaped';
  useLayoutEffect(() => {
    if (!isEscapedDraft) setPaste(undefined);
  }, [editor, isEscapedDraft]);
  const pastes = useMemo(() => new PasteHistory<ValueText>((each) => each.text), [editor]);
  const onInsert = (event: Parameters<typeof insertEscaped>[0]): void => {
    // Base64 ignores line ends, and is refused if it has other hidden characters.
    if (encoding === 'base64') return;
    // The user has not asked for the escapes that a paste has brought, so the next paste is plain text too.
    const keepsBackslashes = paste === 'escaped' && event.type === 'paste';
    const escaped = insertEscaped(event, fragile, encoding === 'escaped', keepsBackslashes);
    if (escaped !== undefined) {
      const after = { text: escaped, encoding: 'escaped' } as const;
      pastes.add({ before: editor.shown, after });
      editor.edit(after);
      setPaste('escaped');
    } else if (encoding === 'escaped' && /\\.|.\\/s.test(insertedBy(event))) setPaste('backslashes');
  };
  return (
    <>
      <label>
        Value{encodingNames[encoding]}
        <textarea
          value={text}
          onInput={(event) => editor.edit({ text: event.currentTarget.value, encoding })}
          onKeyDown={(event) => pastes.travel(event, (reached) => editor.edit(reached))}
          onPaste={onInsert}
          onBeforeInput={onInsert}
          readOnly={isCut || !isEditable}
          rows={6}
          dir="auto"
          autocapitalize="off"
          autoCorrect="off"
          spellcheck={false}
        />
      </label>
      {isEscapedDraft && paste !== undefined && (
        <p role="status" class="warn">
          {pasteNotes[paste]}
        </p>
      )}
      {encoding === 'escaped' && (
        <p class="muted">\xNN is a byte, such as \x0d for a carriage return, and \\ is a backslash.</p>
      )}
      <div class="row">
        <p class="muted">
          {stored && factsOf(stored)}
          {!isEditable && <small>Read-only for you</small>}
        </p>
        <EncodingChoice editor={editor} />
      </div>
      {isCut && <LoadWhole editor={editor} />}
      {isEditable && isEscapedDraft && paste === 'escaped' && text.includes('\\x0d\n') && (
        <p>
          <button type="button" onClick={() => dropCarriageReturns(editor)}>
            Turn CRLF into LF
          </button>
        </p>
      )}
      {isEditable && (isCut || isEncoded) && <Replace editor={editor} />}
    </>
  );
}

function Replace({ editor }: FieldProps) {
  return (
    <p>
      <button type="button" onClick={() => editor.edit({ text: '', encoding: 'plain' })}>
        Replace with new text
      </button>
    </p>
  );
}

function EncodingChoice({ editor }: FieldProps) {
  return (
    <label class="choice format">
      Format
      <select
        value={editor.shown.encoding}
        onChange={(event) => editor.chooseEncoding(event.currentTarget.value as Encoding)}
      >
        <option value="plain">Text</option>
        <option value="escaped">Escaped</option>
        <option value="base64">Base64</option>
      </select>
    </label>
  );
}

/** The clipboard of Windows ends every line with CRLF, also where the source has only LF. */
function dropCarriageReturns(editor: KeyEditor): void {
  const text = editor.shown.text.replace(/(\\\\)|\\x0d(?=\n)/g, '$1');
  editor.edit({ text, encoding: 'escaped' });
  if (!/\\x/.test(text.replaceAll('\\\\', ''))) editor.chooseEncoding('plain');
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
