import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';

import type { KeyText } from '../src/api.js';
import { insertedBy, insertEscaped, PasteHistory } from './pasting.ts';

interface KeyFormProps {
  readonly label: string;
  readonly value: KeyText;
  readonly isRequired?: boolean;
  /** The change has `isEscaped` only if the user has set it, by a tick or a paste. */
  readonly onChange: (change: KeyText) => void;
  readonly onSubmit: () => void;
  /** The submit button. */
  readonly children: ComponentChildren;
}

/** A field of one line also drops line feeds. */
const fragile = /[\p{Cc}\ufeff]/gu;

/** Takes a key or a prefix, as it is or with the escapes that the list shows. */
export function KeyForm({ label, value, isRequired = false, onChange, onSubmit, children }: KeyFormProps) {
  const { key, isEscaped = false } = value;
  const pastes = useMemo(() => new PasteHistory<KeyText>((each) => each.key), []);
  const onInsert = (event: Parameters<typeof insertEscaped>[0]): void => {
    // A key that is copied from a terminal or a table brings its line end along, which the browser leaves out.
    if (/^[^\p{Cc}\ufeff]+\r?\n$/u.test(insertedBy(event))) return;
    const text = insertEscaped(event, fragile, isEscaped);
    if (text === undefined) return;
    const after = { key: text, isEscaped: true };
    pastes.add({ before: { key, isEscaped }, after });
    onChange(after);
  };
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    onSubmit();
  };
  return (
    <>
      <form class="row" onSubmit={submit}>
        <label>
          {label}
          <input
            value={key}
            onInput={(event) => onChange({ key: event.currentTarget.value })}
            onKeyDown={(event) => pastes.travel(event, onChange)}
            onPaste={onInsert}
            onBeforeInput={onInsert}
            required={isRequired}
            dir="auto"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
          />
        </label>
        {children}
      </form>
      <label class="choice muted">
        <input
          type="checkbox"
          checked={isEscaped}
          onChange={(event) => onChange({ key, isEscaped: event.currentTarget.checked })}
        />
        Escaped{isRequired && ' key'}: \xNN is a byte, \\ is a backslash
      </label>
    </>
  );
}
