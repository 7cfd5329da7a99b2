import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';

import type { KeyText, UserView } from '../src/api.js';
import { followAddress, goTo } from './address.ts';
import { idOf } from './format.ts';
import { type EditorListener, KeyEditor } from './key-editor.ts';
import { may } from './permissions.ts';
import { UnknownOutcome } from './request.ts';

export interface Editing extends Shown {
  readonly open: (key: KeyText) => void;
  /** Takes the key that the user types, without loading it. */
  readonly name: (key: KeyText) => void;
  readonly reopen: (editor: KeyEditor) => void;
}

interface Shown {
  /** The key as its field shows it. */
  readonly typed: KeyText;
  readonly editor: KeyEditor;
  /** Counts how often a key was opened from the list, the address or a notice, and not by typing it. */
  readonly openings: number;
  /** The editors that the user has left with unsaved text or a write in flight. */
  readonly left: readonly KeyEditor[];
  /** The errors of the writes that ended after the user had gone on to another key. */
  readonly failures: ReadonlyMap<KeyEditor, Error>;
}

/** The open key is polled, because a second stream beside the list's would halve the windows that a browser can connect. */
const followIntervalMs = 1_000;

/** Holds the editor of the current key, keeps it current, and keeps its key in the page's address. No unsaved text is dropped. */
export function useEditor(user: UserView | undefined): Editing {
  const currentUser = useRef(user);
  currentUser.current = user;
  const listener: EditorListener = {
    onChange: () => setShown((last) => ({ ...last })),
    onFailedWrite: (editor, error) =>
      setShown((last) =>
        last.editor === editor || last.failures.get(editor) instanceof UnknownOutcome
          ? last
          : { ...last, failures: new Map(last.failures).set(editor, error) },
      ),
    mayExplain: (key) => may(currentUser.current, 'admin', key),
  };
  const [shown, setShown] = useState<Shown>(() => ({
    typed: noKey,
    editor: new KeyEditor(noKey, listener),
    openings: 0,
    left: [],
    failures: new Map(),
  }));
  const latest = useRef(shown);
  latest.current = shown;
  const { editor } = shown;

  const reopen = (next: KeyEditor): void => {
    putInAddress(next.key);
    setShown((last) => ({ ...switched(last, next), openings: last.openings + 1 }));
  };
  const open = (key: KeyText): void => {
    const next = editorOf(key, latest.current) ?? new KeyEditor(key, listener);
    // A look-up would replace the error that the user has not read yet.
    if (!latest.current.failures.has(next)) next.lookUp();
    reopen(next);
  };
  const name = (typed: KeyText): void =>
    setShown((last) => {
      const renamed = last.editor.renamed(typed);
      const known = editorOf(typed, last);
      if (renamed !== undefined && (known === undefined || last.editor.hasUnsavedText))
        return { ...last, typed, editor: renamed };
      return { ...switched(last, known ?? last.editor.successor(typed)), typed };
    });

  useLayoutEffect(
    () =>
      followAddress(['key', 'escaped'], (address) => {
        const key = address.get('key') ?? '';
        if (key === '') setShown((last) => switched(last, new KeyEditor(noKey, listener)));
        else open({ key, isEscaped: address.has('escaped') });
      }),
    [],
  );
  const isAsking = editor.state.pending > 0;
  useLayoutEffect(() => {
    if (isAsking) putInAddress(editor.key);
  }, [isAsking, editor]);
  useEffect(() => {
    const timer = setInterval(() => {
      if (!document.hidden) editor.follow();
    }, followIntervalMs);
    return () => clearInterval(timer);
  }, [editor]);

  const hasUnsavedWork = [editor, ...shown.left].some(isUnsaved);
  useLayoutEffect(() => {
    if (!hasUnsavedWork) return undefined;
    const ask = (event: Event): void => event.preventDefault();
    addEventListener('beforeunload', ask);
    return () => removeEventListener('beforeunload', ask);
  }, [hasUnsavedWork]);

  return { ...shown, open, name, reopen };
}

const noKey: KeyText = { key: '' };

function switched(last: Shown, editor: KeyEditor): Shown {
  return {
    ...last,
    typed: editor.key,
    editor,
    left: [...last.left, last.editor].filter((other) => other !== editor && isUnsaved(other)),
    failures: new Map([...last.failures].filter(([other]) => other !== editor)),
  };
}

function editorOf(key: KeyText, { editor, left, failures }: Shown): KeyEditor | undefined {
  if (key.key === '') return undefined;
  return [editor, ...left.filter(isUnsaved), ...failures.keys()].find((each) => idOf(each.key) === idOf(key));
}

function isUnsaved({ hasUnsavedText, isWriting }: KeyEditor): boolean {
  return hasUnsavedText || isWriting;
}

function putInAddress({ key, isEscaped }: KeyText): void {
  goTo({ key: key || undefined, escaped: isEscaped === true ? '' : undefined });
}
