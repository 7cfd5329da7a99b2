// A worker of the simulator that never returns from seed 7, dies of seed 8, and reports every other seed.
import process from 'node:process';

process.on('message', ({ seed }) => {
  while (seed === 7);
  if (seed === 8) process.exit(3);
  process.send({ kind: 'done', report: { seed, violations: [] } });
});
process.send({ kind: 'ready' });
