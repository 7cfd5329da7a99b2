#!/usr/bin/env node
/** `npm run bench`. A flag chooses the command, and only that command's code is loaded. */
import { messageOf, progress } from './harness/output.js';

try {
  await run(process.argv.slice(2));
} catch (error) {
  progress(`bench: ${messageOf(error)}`);
  // Servers that still run would keep this process alive. They end with it.
  process.exit(1);
}

async function run(words: readonly string[]): Promise<void> {
  const has = (flag: string): boolean => words.includes(flag);
  const without = (flag: string): string[] => words.filter((word) => word !== flag);
  if (has('--all') || has('--list')) return (await import('./all/command.js')).runAll(without('--all'));
  if (has('--storage')) return (await import('./storage/command.js')).runStorage(without('--storage'));
  if (has('--features')) return (await import('./features/command.js')).runFeatures(without('--features'));
  if (has('--profile')) return (await import('./profile/command.js')).runProfile(without('--profile'));
  return (await import('./overview/command.js')).runOverview(without('--overview'));
}
