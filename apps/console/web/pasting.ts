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
