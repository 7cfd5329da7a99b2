import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';

import type { KeyEditor } from './key-editor.ts';
import { Conflict, Copies, Outcome } from './key-result.tsx';
import type { Editing } from './use-editor.ts';
import { ExpiryField, ValueField } from './value-fields.tsx';

interface KeyPanelProps extends Editing {
  readonly onPartition: (partition: number) => void;
}

export function KeyPanel({ editor, openings, failed, name, reopen, onPartition }: KeyPanelProps) {
  const panel = useRef<HTMLElement>(null);
  const { explanation } = editor.state;

  useLayoutEffect(() => {
    if (openings === 0) return;
    // The panel takes the focus, because a field would bring up a phone's keyboard over the value.
    panel.current!.focus({ preventScroll: true });
    // At the top of the screen, the browser keeps the panel in place while the list above it grows.
    const { top, bottom } = panel.current!.getBoundingClientRect();
    if (top < 0 || bottom > innerHeight) panel.current!.scrollIntoView();
  }, [openings]);

  const partition = explanation instanceof Error ? undefined : explanation?.partition;
  useEffect(() => {
    if (partition !== undefined) onPartition(partition);
  }, [editor, partition]);

  return (
    <>
      <div class="notices stack">
        {failed.map((other, index) => (
          <div key={index} role="alert" class="alert row">
            <span>A write to "{other.key.key}" has failed.</span>
            <button onClick={() => reopen(other)}>Show</button>
          </div>
        ))}
      </div>
      <section class="card stack editor" aria-label="One key" tabIndex={-1} ref={panel}>
        <h2>One key</h2>
        <KeyForm editor={editor} openings={openings} name={name} />
        <ValueForm editor={editor} />
        {explanation && <Copies explanation={explanation} />}
      </section>
    </>
  );
}

function KeyForm({ editor, openings, name }: Pick<Editing, 'editor' | 'openings' | 'name'>) {
  const { key, isEscaped = false } = editor.key;
  // A tick that came with an opened key belongs to that key alone, and must not change the meaning of the next one.
  const isTickedByUser = useRef(false);
  useLayoutEffect(() => {
    isTickedByUser.current = false;
  }, [openings]);
  const onTick = (isTicked: boolean): void => {
    isTickedByUser.current = isTicked;
    name({ key, isEscaped: isTicked });
  };
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    editor.lookUp();
  };
  return (
    <>
      <form class="row" onSubmit={onSubmit}>
        <label>
          Key
          <input
            value={key}
            onInput={(event) => name({ key: event.currentTarget.value, isEscaped: isTickedByUser.current })}
            required
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
          />
        </label>
        <button class="primary">Look up</button>
      </form>
      <label class="choice muted">
        <input
          type="checkbox"
          checked={isEscaped}
          onChange={(event) => onTick(event.currentTarget.checked)}
        />
        Escaped key: \xNN is a byte, \\ is a backslash
      </label>
    </>
  );
}

function ValueForm({ editor }: { readonly editor: KeyEditor }) {
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (event.submitter?.getAttribute('value') === 'overwrite') editor.overwrite();
    else editor.put();
  };
  const onDelete = (): void => editor.delete(() => confirm(`Delete the key "${editor.key.key}"?`));
  return (
    <form class="stack" onSubmit={onSubmit}>
      <ValueField editor={editor} />
      <ExpiryField editor={editor} />
      <div class="buttons">
        <button>Put</button>
        <button type="button" class="bad" onClick={onDelete}>
          Delete
        </button>
        {editor.state.draft && (
          <button type="button" onClick={() => editor.discard()}>
            Discard my text
          </button>
        )}
      </div>
      <div role="status" class="stack">
        <Outcome {...editor.state} />
        {editor.hasConflict && <Conflict editor={editor} />}
      </div>
    </form>
  );
}
