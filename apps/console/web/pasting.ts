/** A text field changes or hides some pasted characters. These functions put them into the field as escapes instead. */
import { escapedText } from '../src/value-text.ts';

type Field = HTMLInputElement | HTMLTextAreaElement;
type Insertion = (ClipboardEvent | InputEvent) & { readonly currentTarget: Field };

/** Returns the text of a `paste` event, or of the `beforeinput` event of a drop or a phone's keyboard. */
export function insertedBy(event: Insertion): string {
  return ('clipboardData' in event ? event.clipboardData?.getData('text/plain') : event.data) ?? '';
}

/**
 * Carries out an insertion that has fragile characters, and returns the field's new text, all of which is escaped.
 * It returns undefined for any other insertion, and leaves that to the browser.
 *
 * @param keepsBackslashes whether a pasted backslash is fragile too, because the user does not mean it as an escape
 */
export function insertEscaped(
  event: Insertion,
  fragile: RegExp,
  isEscaped: boolean,
  keepsBackslashes = false,
): string | undefined {
  const inserted = insertedBy(event);
  const field = event.currentTarget;
  const isFragile = inserted.search(fragile) >= 0 || (keepsBackslashes && inserted.includes('\\'));
  if (field.readOnly || !isFragile) return undefined;
  event.preventDefault();
  const kept = (text: string): string => (isEscaped ? text : escapedText(text, fragile));
  const head = kept(field.value.slice(0, field.selectionStart!)) + escapedText(inserted, fragile);
  field.value = head + kept(field.value.slice(field.selectionEnd!));
  field.setSelectionRange(head.length, head.length);
  return field.value;
}

/** A field's text with its encoding, before and after an insertion or its undoing. */
interface Step<Text> {
  readonly before: Text;
  readonly after: Text;
}

/**
 * Undoes and redoes the insertions of `insertEscaped`, which the browser's own history does not know. That history could
 * not do it anyway, because the encoding has to go back with the text.
 */
export class PasteHistory<Text> {
  readonly #done: Step<Text>[] = [];
  readonly #undone: Step<Text>[] = [];
  readonly #textOf: (text: Text) => string;

  constructor(textOf: (text: Text) => string) {
    this.#textOf = textOf;
  }

  add(step: Step<Text>): void {
    this.#done.push(step);
    this.#undone.length = 0;
  }

  /** Shows the text to which the pressed keys lead. What was typed after the insertion is left to the browser's history. */
  travel(event: KeyboardEvent & { readonly currentTarget: Field }, show: (text: Text) => void): void {
    // A keyboard without Latin letters has its shortcuts at the places of an American one.
    const letter = /^[a-z]$/i.test(event.key) ? event.key.toUpperCase() : event.code.replace('Key', '');
    if (!(event.ctrlKey || event.metaKey) || event.altKey || (letter !== 'Z' && letter !== 'Y')) return;
    const isUndo = letter === 'Z' && !event.shiftKey;
    const [from, to] = isUndo ? [this.#done, this.#undone] : [this.#undone, this.#done];
    const step = from.at(-1);
    if (step === undefined || this.#textOf(step.after) !== event.currentTarget.value) return;
    event.preventDefault();
    from.pop();
    to.push({ before: step.after, after: step.before });
    show(step.before);
  }
}
