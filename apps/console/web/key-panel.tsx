import { useEffect, useRef, useState } from 'preact/hooks';

import type { Explanation, KeyText, ValueView } from '../src/api.js';
import { KeyResult, type Lookup } from './key-result.tsx';
import { request } from './request.ts';

interface KeyPanelProps {
  /** The key that was chosen in the list. Each click makes a new object. */
  readonly opened: KeyText | undefined;
  readonly onPartition: (partition: number) => void;
}

export function KeyPanel({ opened, onPartition }: KeyPanelProps) {
  const panel = useRef<HTMLElement>(null);
  const key = useRef<HTMLInputElement>(null);
  const isEscaped = useRef<HTMLInputElement>(null);
  const value = useRef<HTMLTextAreaElement>(null);
  const latest = useRef<KeyText | undefined>(undefined);
  const [result, setResult] = useState<Lookup | Error | 'waiting' | undefined>(undefined);

  async function submit(action: string): Promise<void> {
    const asked = { key: key.current!.value, isEscaped: isEscaped.current!.checked };
    if (action === 'delete' && !confirm(`Delete the key "${asked.key}"?`)) return;
    latest.current = asked;
    setResult('waiting');
    try {
      if (action !== 'get') await request(action, { ...asked, value: value.current!.value });
      const lookup = await lookUp(asked);
      // Another key was opened meanwhile.
      if (latest.current !== asked) return;
      if (!(lookup.explanation instanceof Error)) onPartition(lookup.explanation.partition);
      setResult({ ...lookup, done: { put: 'Stored.', delete: 'Deleted.' }[action] });
    } catch (error) {
      setResult(error as Error);
    }
  }

  useEffect(() => {
    if (opened === undefined) return;
    key.current!.value = opened.key;
    isEscaped.current!.checked = opened.isEscaped === true;
    // On a narrow screen the panel lies below the list.
    panel.current!.scrollIntoView({ block: 'nearest' });
    void submit('get');
  }, [opened]);

  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (result !== 'waiting') void submit(event.submitter?.getAttribute('value') ?? 'get');
  };
  return (
    <section class="card" aria-label="One key" ref={panel}>
      <h2>One key</h2>
      <form class="stack" onSubmit={onSubmit}>
        <label>
          Key
          <input ref={key} required autocomplete="off" autocapitalize="off" spellcheck={false} />
        </label>
        <label class="choice muted">
          <input ref={isEscaped} type="checkbox" />
          Escaped: \xNN is a byte, \\ is a backslash
        </label>
        <label>
          Value to put
          <textarea ref={value} rows={2} autocapitalize="off" spellcheck={false} />
        </label>
        <div class="buttons">
          <button value="get" class="primary">
            Look up
          </button>
          <button value="put">Put</button>
          <button value="delete" class="bad">
            Delete
          </button>
        </div>
        <div role="status" class="stack">
          {result === 'waiting' ? <p class="muted">Asking…</p> : result && <KeyResult result={result} />}
        </div>
      </form>
    </section>
  );
}

/**
 * Fetches the copies first, because a read repairs them. Either request may fail alone, for lack of a right
 * or of a quorum.
 */
async function lookUp(asked: KeyText): Promise<Lookup> {
  const failure = (error: unknown) => error as Error;
  const explanation = await request<Explanation>('explain', asked).catch(failure);
  return { key: asked.key, explanation, value: await request<ValueView>('get', asked).catch(failure) };
}
