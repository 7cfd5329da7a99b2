import { fileURLToPath } from 'node:url';

export type * from './api.js';
export { escapedBinary, escapedText, hexOf, valueFrom, valueText } from './value-text.js';

/** The built page and its files, without subdirectories. */
export const consoleDirectory = fileURLToPath(new URL('../dist/web', import.meta.url));
