#!/usr/bin/env node
import { runAllBenchmarks } from './all/command.js';
import { runClusterBenchmark } from './cluster/command.js';
import { runOverview } from './overview/command.js';
import { runStorageBenchmark } from './storage/command.js';

run(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});

function run(words: readonly string[]): Promise<void> {
  const without = (flag: string): string[] => words.filter((word) => word !== flag);
  if (words.includes('--all') || words.includes('--list')) return runAllBenchmarks(without('--all'));
  if (words.includes('--overview')) return runOverview(without('--overview'));
  if (words.includes('--storage')) return runStorageBenchmark(without('--storage'));
  return runClusterBenchmark(words);
}
