import { useRef, useState } from 'preact/hooks';

import type { Explanation, ValueView } from '../src/api.js';
import { KeyResult, type Lookup } from './key-result.js';
import { request } from './request.js';

export function KeyPanel({ onPartition }: { readonly onPartition: (partition: number) => void }) {
  const key = useRef<HTMLInputElement>(null);
  const value = useRef<HTMLTextAreaElement>(null);
  const [result, setResult] = useState<Lookup | Error | 'waiting' | undefined>(undefined);

  async function submit(action: string): Promise<void> {
    const fields = { key: key.current!.value, value: value.current!.value };
    if (result === 'waiting' || (action === 'delete' && !confirm(`Delete the key "${fields.key}"?`))) return;
    setResult('waiting');
    try {
      if (action !== 'get') await request(action, fields);
      const lookup = await lookUp(fields.key);
      if (!(lookup.explanation instanceof Error)) onPartition(lookup.explanation.partition);
      setResult({ ...lookup, done: { put: 'Stored.', delete: 'Deleted.' }[action] });
    } catch (error) {
      setResult(error as Error);
    }
  }

  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    void submit(event.submitter?.getAttribute('value') ?? 'get');
  };
  return (
    <section class="card">
      <h2>Keys</h2>
      <form class="stack" onSubmit={onSubmit}>
        <label>
          Key
          <input ref={key} required autocomplete="off" autocapitalize="off" spellcheck={false} />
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

/** The copies first, because a read repairs them. Either may fail alone: for want of a right, or of a quorum. */
async function lookUp(key: string): Promise<Lookup> {
  const failure = (error: unknown) => error as Error;
  const explanation = await request<Explanation>('explain', { key }).catch(failure);
  return { key, explanation, value: await request<ValueView>('get', { key }).catch(failure) };
}
