import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';

import type { KeyText, UserView } from '../src/api.js';
import type { KeyEditor } from './key-editor.ts';
import { KeyForm } from './key-form.tsx';
import { Conflict, Copies, Force, Outcome } from './key-result.tsx';
import { mayEdit } from './permissions.ts';
import { UnknownOutcome } from './request.ts';
import type { Editing } from './use-editor.ts';
import { useKeptFocus } from './use-kept-focus.ts';
import { ExpiryField, ValueField } from './value-fields.tsx';

interface KeyPanelProps extends Editing {
  readonly user: UserView | undefined;
  readonly onPartition: (partition: number) => void;
}

export function KeyPanel({ user, onPartition, ...editing }: KeyPanelProps) {
  const { editor, openings } = editing;
  const panel = useKeptFocus<HTMLElement>();
  const { explanation } = editor.state;
  const isEditable = mayEdit(user, editor.key);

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
      <Failures {...editing} />
      <section class="card stack editor" aria-label="One key" tabIndex={-1} ref={panel}>
        <h2>One key</h2>
        <LookUpForm {...editing} />
        <UnsavedTexts {...editing} isEditable={isEditable} />
        <ValueForm editor={editor} isEditable={isEditable} />
        {explanation && <Copies explanation={explanation} />}
      </section>
    </>
  );
}

function Failures({ failures, reopen }: Editing) {
  return (
    <div class="notices stack">
      {[...failures].map(([other, error], index) => (
        <div key={index} role="alert" class="alert row">
          <span>
            A write to "<bdi>{other.key.key}</bdi>"{' '}
            {error instanceof UnknownOutcome ? 'was not confirmed. It may have taken effect.' : 'has failed.'}
          </span>
          <button onClick={() => reopen(other)}>Show</button>
        </div>
      ))}
    </div>
  );
}

function LookUpForm({ typed, editor, openings, name }: Editing) {
  // A tick that came with an opened key belongs to that key alone, and must not change the meaning of the next one.
  const isTickedByUser = useRef(false);
  useLayoutEffect(() => {
    isTickedByUser.current = false;
  }, [openings]);
  const onChange = ({ key, isEscaped = isTickedByUser.current }: KeyText): void => {
    isTickedByUser.current = isEscaped;
    name({ key, isEscaped });
  };
  return (
    <KeyForm label="Key" value={typed} isRequired onChange={onChange} onSubmit={() => editor.lookUp()}>
      <button class="primary">Look up</button>
    </KeyForm>
  );
}

function UnsavedTexts({
  editor,
  left,
  failures,
  reopen,
  isEditable,
}: Editing & { readonly isEditable: boolean }) {
  const unsaved = left.filter((other) => other.hasUnsavedText && !other.isWriting && !failures.has(other));
  // Moving is for a new key whose name was mistyped, so it replaces no text.
  const hasRoom = isEditable && editor.shown.text === '';
  return unsaved.map((other, index) => (
    <div key={index} role="status" class="conflict buttons unsaved">
      <span>
        Your text{' '}
        {other.key.key === '' ? (
          'without a key'
        ) : (
          <>
            for "<bdi>{other.key.key}</bdi>"
          </>
        )}{' '}
        {other.state.outcome instanceof UnknownOutcome ? 'may or may not be stored.' : 'is not stored yet.'}
      </span>
      <button onClick={() => reopen(other)}>Show</button>
      {hasRoom && other.state.draft?.baseVersion === undefined && (
        <button onClick={() => editor.takeOver(other)}>Move here</button>
      )}
      <button onClick={() => other.discard()}>Discard</button>
    </div>
  ));
}

function ValueForm({ editor, isEditable }: { readonly editor: KeyEditor; readonly isEditable: boolean }) {
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    const way = event.submitter?.getAttribute('value');
    if (way === 'overwrite') editor.overwrite();
    else if (way === 'force') editor.force();
    else editor.put();
  };
  const onDelete = (): void =>
    editor.delete(() =>
      confirm(`Delete the key "${editor.key.key}"${editor.hasUnsavedText ? ', and discard your text' : ''}?`),
    );
  return (
    <form class="stack" onSubmit={onSubmit}>
      <ValueField editor={editor} isEditable={isEditable} />
      {isEditable && <ExpiryField editor={editor} />}
      <div class="buttons">
        {isEditable && (
          <>
            <button>Put</button>
            <button type="button" class="bad" onClick={onDelete}>
              Delete
            </button>
          </>
        )}
        {editor.state.draft && (
          <button type="button" onClick={() => editor.discard()}>
            Discard my text
          </button>
        )}
      </div>
      <div role="status" class="stack">
        <Outcome {...editor.state} />
        {isEditable && editor.hasConflict && <Conflict editor={editor} />}
        {isEditable && <Force {...editor.state} />}
      </div>
    </form>
  );
}
