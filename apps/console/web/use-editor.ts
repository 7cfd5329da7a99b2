import { useEffect, useLayoutEffect, useState } from 'preact/hooks';

import type { KeyText } from '../src/api.js';
import { followAddress, setInAddress } from './address.ts';
import { idOf } from './format.ts';
import { type EditorListener, KeyEditor } from './key-editor.ts';

export interface Editing {
  readonly editor: KeyEditor;
  /** Counts how often a key was opened from the list, the address or a notice, and not by typing it. */
  readonly openings: number;
  /** The editors whose write failed after the user had gone on to another key. */
  readonly failed: readonly KeyEditor[];
  readonly open: (key: KeyText) => void;
  /** Takes the key that the user types, without loading it. */
  readonly name: (key: KeyText) => void;
  readonly reopen: (editor: KeyEditor) => void;
}

type Shown = Pick<Editing, 'editor' | 'openings' | 'failed'>;

/** The open key is polled, because a second stream beside the list's would halve the windows that a browser can connect. */
const followIntervalMs = 1_000;

/** Holds the editor of the current key, keeps it current, and keeps its key in the page's address. */
export function useEditor(): Editing {
  const listener: EditorListener = {
    onChange: () => setShown((last) => ({ ...last })),
    onFailedWrite: (editor) =>
      setShown((last) =>
        last.editor === editor || last.failed.includes(editor)
          ? last
          : { ...last, failed: [...last.failed, editor] },
      ),
  };
  const [shown, setShown] = useState<Shown>(() => ({
    editor: new KeyEditor({ key: '' }, listener),
    openings: 0,
    failed: [],
  }));
  const { editor } = shown;
  const reopen = (next: KeyEditor): void =>
    setShown(({ openings, failed }) => ({
      editor: next,
      openings: openings + 1,
      failed: failed.filter((each) => each !== next),
    }));
  const open = (key: KeyText): void => {
    const next = idOf(key) === idOf(editor.key) ? editor : new KeyEditor(key, listener);
    next.lookUp();
    reopen(next);
  };
  const name = (key: KeyText): void => setShown((last) => ({ ...last, editor: last.editor.renamed(key) }));

  useLayoutEffect(
    () =>
      followAddress((address) => {
        const key = address.get('key');
        if (key !== null) open({ key, isEscaped: address.has('escaped') });
      }),
    [],
  );
  const isAsked = editor.state.stored !== undefined || editor.state.pending > 0;
  useLayoutEffect(() => {
    const { key, isEscaped } = editor.key;
    if (isAsked) setInAddress({ key, escaped: isEscaped === true ? '' : undefined });
  }, [editor, isAsked]);
  useEffect(() => {
    const timer = setInterval(() => {
      if (!document.hidden) editor.follow();
    }, followIntervalMs);
    return () => clearInterval(timer);
  }, [editor]);

  return { ...shown, open, name, reopen };
}
