/** The last hook of each install, upgrade and rollback. It ends when the roller has made all pods current and ready. */
import { setTimeout as sleep } from 'node:timers/promises';

import { obstacleOf, readPods, tell } from './pods.mjs';

for (let obstacle; (obstacle = obstacleOf(await readPods())); await sleep(1_000)) tell(obstacle);
tell('all pods are current and ready');
