/** Control characters, line and paragraph separators, and the characters that change the direction of text. */
const controls = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/**
 * Makes text safe for one line of a terminal or a log. A key or a file could otherwise move the cursor, forge a further line or
 * reverse the words around it. The escapes are those of JSON, and escaping twice changes nothing.
 */
export function escapeControls(text: string): string {
  return text.replaceAll(
    controls,
    (control) => shortEscapes[control] ?? `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
