/** Control characters, line separators, and the marks that reverse the direction of text. */
const unprintable = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;

/** One line that cannot steer a terminal. The escapes mean the same characters within a string of JSON or YAML. */
export function printable(text: string): string {
  return text.replaceAll(unprintable, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
