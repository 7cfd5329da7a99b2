/**
 * The state of the editor for one key. Each key gets an editor of its own, so a late answer cannot show under another key.
 *
 * The editor shows the stored value and follows its changes, until the user types. From then on it shows a draft, which
 * remembers the version that it began from. A write is conditional on that version, or else on the one that is shown.
 * Requests run one after another, so an answer is never older than the one before it.
 */
import type {
  DeleteRequest,
  Encoding,
  Explanation,
  KeyText,
  PutRequest,
  ValueRequest,
  ValueText,
  ValueView,
  WriteResult,
} from '../src/api.js';
import { valueFrom, valueTextIn } from '../src/value-text.ts';
import { isRefusal, request, UnknownOutcome } from './request.ts';

export interface EditorState {
  /** The value as it was last read or written, in the chosen encoding if that holds it. It is undefined until then. */
  readonly stored?: ValueView | undefined;
  readonly draft?: Draft | undefined;
  /** The new expiry that the user has chosen. Without one, the key keeps its expiry. */
  readonly expiry?: Expiry | undefined;
  readonly explanation?: Explanation | Error | undefined;
  /** The number of the user's requests that are not answered yet. */
  readonly pending: number;
  /** The user's last write, if it was refused although it named the newest version that the page knew. */
  readonly outrun?: 'overwrite' | 'delete' | undefined;
  /** The outcome of the user's last request. */
  readonly outcome?: string | Error | undefined;
  /** Says why `stored` is missing or may be out of date. */
  readonly staleReason?: string | undefined;
}

export interface Draft extends ValueText {
  /** The version that was shown when the user began to type. It is undefined if no value was shown. */
  readonly baseVersion: string | undefined;
}

export interface Expiry {
  /** The length of the unit, or 0 if the key shall never expire. */
  readonly unitMs: number;
  readonly amount: string;
}

export interface EditorListener {
  onChange(): void;
  onFailedWrite(editor: KeyEditor, error: Error): void;
  /** The node counts and logs each refusal, so the editor asks for the copies only if the user may see them. */
  mayExplain(key: KeyText): boolean;
}

interface WriteKind extends Readonly<Record<'done' | 'refused', string>> {
  /** Is set if the user may repeat this write for any version, once another client has been faster. */
  readonly outrun?: EditorState['outrun'];
  /** Returns whether the key looks as if this write had taken effect. */
  readonly isAsWanted: (stored: ValueView) => boolean;
}

const anyVersion = '*';

/** A large value takes longer to travel than other answers, so it gets the node's own limit for a request. */
const valueTimeoutMs = 30_000;

export class KeyEditor {
  readonly key: KeyText;
  state: EditorState = { pending: 0 };
  readonly #listener: EditorListener;
  #queue = Promise.resolve();
  #extent: 'start' | 'whole' = 'start';
  #encoding: Encoding | undefined;
  /** Is true while the text and the expiry were entered before any key, so that they belong to the key that is being typed. */
  #awaitsKey: boolean;
  #isFollowing = false;
  #explanationsAsked = 0;
  /** The version of the last value that was shown. It stays when the key expires or another client deletes it, until a look-up. */
  #lastVersion: string | undefined;
  readonly #pendingWrites = new Set<{ ifVersion: string | undefined; readonly hasDraft: boolean }>();

  constructor(key: KeyText, listener: EditorListener) {
    this.key = key;
    this.#listener = listener;
    this.#awaitsKey = key.key === '';
  }

  /** The text that the field shows. */
  get shown(): ValueText {
    return this.state.draft ?? this.state.stored ?? { text: '', encoding: this.#encoding ?? 'plain' };
  }

  get hasUnsavedText(): boolean {
    const { draft, stored } = this.state;
    if (draft === undefined) return false;
    return stored?.found === true ? !isSameText(draft, stored) : draft.text !== '';
  }

  get isWriting(): boolean {
    return this.#pendingWrites.size > 0;
  }

  /** Is true if the key has another version than the draft began from. */
  get hasConflict(): boolean {
    const { draft, stored } = this.state;
    return draft !== undefined && stored !== undefined && draft.baseVersion !== stored.version;
  }

  get #baseVersion(): string | undefined {
    const { draft, stored } = this.state;
    return draft === undefined ? stored?.version : draft.baseVersion;
  }

  /** Returns an editor that continues this one under the key, or undefined if this one belongs to its own key. */
  renamed(key: KeyText): KeyEditor | undefined {
    if (!this.#awaitsKey) return undefined;
    const editor = new KeyEditor(key, this.#listener);
    editor.state = this.state;
    editor.#encoding = this.#encoding;
    editor.#awaitsKey = true;
    return editor;
  }

  /** Returns a new editor for the key. It keeps the chosen format and expiry, unless that expiry belongs to a write or to unsaved text. */
  successor(key: KeyText): KeyEditor {
    const editor = new KeyEditor(key, this.#listener);
    editor.#encoding = this.#encoding;
    if (!this.isWriting && !this.hasUnsavedText)
      editor.state = { ...editor.state, expiry: this.state.expiry };
    return editor;
  }

  /** Moves the text and the expiry of another key's editor here. */
  takeOver(other: KeyEditor): void {
    this.edit(other.shown);
    this.chooseExpiry(other.state.expiry ?? this.state.expiry);
    other.discard();
  }

  /** Shows the same bytes in another encoding, or says why that is not possible. */
  chooseEncoding(encoding: Encoding): void {
    const { draft, stored } = this.state;
    try {
      const text = valueTextIn(encoding, valueFrom(this.shown));
      if (text === undefined) throw new Error('this value has bytes that plain text cannot show');
      this.#encoding = encoding;
      this.#set({ stored, draft: draft && { ...draft, ...text }, outcome: undefined });
    } catch (cause) {
      this.#set({
        outcome: new Error(`The format was not changed: ${(cause as Error).message}.`, { cause }),
      });
    }
  }

  edit({ text, encoding }: ValueText): void {
    this.#awaitsKey = this.key.key === '';
    this.#set({ draft: { text, encoding, baseVersion: this.#baseVersion }, outcome: undefined });
  }

  chooseExpiry(expiry: Expiry | undefined): void {
    this.#set({ expiry, outcome: undefined });
  }

  discard(): void {
    this.#set({ draft: undefined, expiry: undefined, outcome: undefined });
  }

  lookUp(): void {
    this.#run(async () => {
      this.#lastVersion = undefined;
      // The copies come first, because a read repairs them.
      await this.#explain();
      try {
        await this.#load();
      } catch (error) {
        if (isRefusal((error as Error).cause)) throw error;
        this.#set({ staleReason: (error as Error).message });
      }
    });
  }

  loadWhole(): void {
    this.#extent = 'whole';
    this.#run(() => this.#load());
  }

  /** Loads the value again if its version has changed, or if it could not be loaded. */
  follow(): void {
    const { stored, staleReason, outcome } = this.state;
    const isLookedUp = stored !== undefined || staleReason !== undefined || outcome instanceof UnknownOutcome;
    if (this.#isFollowing || !isLookedUp) return;
    this.#isFollowing = true;
    this.#queue = this.#queue.then(async () => {
      try {
        const { version } = await request<ValueView>('get', {
          ...this.key,
          extent: 'none',
        } satisfies ValueRequest);
        if (this.state.stored === undefined || version !== this.state.stored.version) {
          await this.#load();
          if (typeof this.state.outcome === 'string') this.#set({ outcome: undefined });
          void this.#explain();
        }
        this.#set({ staleReason: undefined });
      } catch (error) {
        this.#set({ staleReason: (error as Error).message });
      }
      this.#isFollowing = false;
    });
  }

  put(): void {
    const { draft } = this.state;
    // Without a draft, a key that has gone meanwhile must not come back with an empty value.
    this.#put(draft === undefined ? this.#lastVersion : draft.baseVersion);
  }

  /** Puts the draft over the version that the conflict shows. */
  overwrite(): void {
    this.#put(this.state.stored?.version, 'overwrite');
  }

  /** Repeats the write that was outrun, for any version. No user is fast enough to name the version of a busy key. */
  force(): void {
    if (this.state.outrun === 'delete') this.#delete(anyVersion);
    else this.#put(anyVersion);
  }

  /**
   * Deletes the stored value that is shown, in the field or beside it. If none is shown yet, it only loads the value.
   *
   * @param confirm asks the user whether to go on
   */
  delete(confirm: () => boolean): void {
    const version = this.state.stored?.version;
    if (version === undefined) {
      this.#run(async () => {
        await this.#load();
        if (this.state.stored?.found === true)
          throw new Error('Not deleted. Check the value of the key first.');
      });
    } else if (confirm()) this.#delete(version);
  }

  #delete(version: string): void {
    this.#write(
      version,
      { done: 'Deleted.', refused: 'Not deleted', outrun: 'delete', isAsWanted: ({ found }) => !found },
      (ifVersion = version) => request('delete', { ...this.key, ifVersion } satisfies DeleteRequest),
    );
  }

  #put(version: string | undefined, outrun?: 'overwrite'): void {
    const { draft, expiry } = this.state;
    // JSON has no infinity, and the node says what the longest expiry is.
    const ttlMs = expiry && Math.min(expiry.unitMs * Number(expiry.amount), Number.MAX_SAFE_INTEGER);
    // A value that was not edited stays on the node, so it cannot change or be cut on its way.
    const value = draft && { text: draft.text, encoding: draft.encoding };
    const isAsWanted = (stored: ValueView): boolean =>
      value !== undefined &&
      stored.found &&
      mayBeSameValue(value, stored) &&
      (ttlMs === undefined || (ttlMs === 0) === (stored.expiresAtMs === 0));
    this.#write(version, { done: 'Stored.', refused: 'Not stored', outrun, isAsWanted }, (ifVersion) => {
      const empty = ifVersion === undefined ? { text: '' } : undefined;
      return request(
        'put',
        { ...this.key, ...(value ?? empty), ifVersion, ttlMs } satisfies PutRequest,
        valueTimeoutMs,
      );
    });
  }

  #write(
    version: string | undefined,
    { isAsWanted, outrun, ...words }: WriteKind,
    send: (ifVersion: string | undefined) => Promise<WriteResult>,
  ): void {
    const sent = this.state;
    const write = { ifVersion: version, hasDraft: sent.draft !== undefined };
    this.#pendingWrites.add(write);
    this.#run(async () => {
      const { ifVersion } = write;
      try {
        const obstacle = await this.#obstacleTo(ifVersion);
        const { isApplied, stored } = obstacle
          ? { isApplied: false, stored: obstacle }
          : await send(ifVersion);
        this.#set({ stored });
        void this.#explain();
        // A browser sends a request again if its connection breaks, and the second one then finds the work of the first.
        if (!isApplied && obstacle === undefined && ifVersion !== stored.version && isAsWanted(stored))
          throw new UnknownOutcome(`The key ${changeOf(ifVersion, stored)}.`);
        if (!isApplied) {
          this.#set({ outrun: stored.found ? outrun : undefined });
          throw new Error(`${words.refused}, because the key ${changeOf(ifVersion, stored)}.`);
        }
        this.#lastVersion = stored.version;
        this.#continueFrom(stored.version, ifVersion, sent);
        this.#set({ outcome: words.done });
      } catch (error) {
        this.#listener.onFailedWrite(this, error as Error);
        throw error;
      } finally {
        this.#pendingWrites.delete(write);
      }
    });
  }

  /** Returns what the key holds if that rules the write out. Such a write is never sent, so it certainly has no effect. */
  async #obstacleTo(ifVersion: string | undefined): Promise<ValueView | undefined> {
    const body: ValueRequest = { ...this.key, extent: 'start' };
    const stored = await request<ValueView>('get', body).catch(() => undefined);
    const isMet = ifVersion === anyVersion ? stored?.found : stored?.version === ifVersion;
    return isMet === true ? undefined : stored;
  }

  /** The user's own write is no conflict for what they have typed or pressed while it was in flight. */
  #continueFrom(written: string | undefined, replaced: string | undefined, sent: EditorState): void {
    for (const waiting of this.#pendingWrites)
      if ((written !== undefined || waiting.hasDraft) && waiting.ifVersion === replaced)
        waiting.ifVersion = written;
    const { draft, expiry } = this.state;
    const isSent = isSameText(draft, sent.draft);
    this.#set({
      draft: draft === undefined || isSent ? undefined : { ...draft, baseVersion: written },
      expiry: expiry === sent.expiry ? undefined : expiry,
    });
  }

  #run(step: () => Promise<void>): void {
    this.#awaitsKey = false;
    this.#set({ pending: this.state.pending + 1, outcome: undefined });
    this.#queue = this.#queue.then(async () => {
      await step().catch((error: unknown) => this.#set({ outcome: error as Error }));
      this.#set({ pending: this.state.pending - 1 });
    });
  }

  async #load(): Promise<void> {
    const body: ValueRequest = { ...this.key, extent: this.#extent };
    this.#set({ stored: await request<ValueView>('get', body, valueTimeoutMs) });
  }

  async #explain(): Promise<void> {
    if (!this.#listener.mayExplain(this.key)) return;
    const asked = (this.#explanationsAsked += 1);
    const explanation = await request<Explanation>('explain', this.key).catch(
      (error: unknown) => error as Error,
    );
    if (asked === this.#explanationsAsked) this.#set({ explanation });
  }

  #set(change: Partial<EditorState>): void {
    const stored =
      change.stored === undefined ? this.state.stored : inEncoding(change.stored, this.#encoding);
    // The offer to force a write belongs to the outcome that it follows.
    const outrun = 'outcome' in change && change.outcome === undefined ? undefined : this.state.outrun;
    this.state = { ...this.state, outrun, ...change, stored };
    this.#lastVersion = change.stored?.version ?? this.#lastVersion;
    this.#listener.onChange();
  }
}

function inEncoding(stored: ValueView, encoding: Encoding | undefined): ValueView {
  if (encoding === undefined || encoding === stored.encoding) return stored;
  return { ...stored, ...valueTextIn(encoding, valueFrom(stored)) };
}

function isSameText(one: ValueText | undefined, other: ValueText | undefined): boolean {
  return one?.text === other?.text && one?.encoding === other?.encoding;
}

/** The stored value may be cut, so only its length and its beginning are compared. */
function mayBeSameValue(sent: ValueText, stored: ValueView): boolean {
  const bytes = valueFrom(sent);
  return bytes.length === stored.bytes && valueFrom(stored).every((byte, at) => bytes[at] === byte);
}

function changeOf(ifVersion: string | undefined, { found }: ValueView): string {
  if (!found) return 'has expired or was deleted';
  return ifVersion === undefined ? 'already has a value' : 'has changed meanwhile';
}
