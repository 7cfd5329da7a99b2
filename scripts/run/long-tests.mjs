/**
 * The test files of `npm run test:long`, each given by the start of its path. `npm test` runs all the others, so a new file is
 * quick until it is listed here. A file belongs here if it takes more than about three seconds, and a quick test shows its feature.
 */
export const longTests = [
  // These start real nodes: upgrades, deploy files, the browser, and faults.
  'apps/local-cluster/test/',
  'apps/node/test/kv-node.test.ts',
  'benchmarks/test/',

  // These install the packages, or run the examples of the documents in a process each.
  'apps/workspace-checks/test/guide.test.ts',
  'apps/workspace-checks/test/installed-bundles.test.ts',
  'apps/workspace-checks/test/installed-from-git.test.ts',
  'apps/workspace-checks/test/installed-packages.test.ts',
  'apps/workspace-checks/test/storage-examples.test.ts',
  'examples/applications.test.mjs',

  // These test the build tools, on copies of the project or in processes of their own.
  'apps/workspace-checks/test/installed-over-earlier.test.ts',
  'apps/workspace-checks/test/packed-pages.test.ts',
  'apps/workspace-checks/test/stale-build.test.ts',

  // These compare with other programs, or run their test suites.
  'apps/redis/test/import.test.ts',
  'apps/redis/test/libraries.test.ts',
  'apps/redis/test/like-redis.test.ts',
  'packages/keyv/test/keyv-suite.test.ts',
  'packages/level/test/abstract-level-suite.test.ts',

  // These need large clusters, much data, or many crashes.
  'apps/node/test/connection-limits.test.ts',
  'apps/node/test/fairness.test.ts',
  'apps/node/test/full-cluster.test.ts',
  'apps/node/test/long-links.test.ts',
  'apps/node/test/many-members.test.ts',
  'apps/node/test/operating.test.ts',
  'apps/node/test/ways-out.test.ts',
  'apps/redis/test/large-commands.test.ts',
  'apps/redis/test/overload.test.ts',
  'apps/workspace-checks/test/large-values-in-adapters.test.ts',
  'packages/ring/src/claim-groups.test.ts',
  'packages/ring/test/changes.test.ts',
  'packages/storage/src/backup/back-up.test.ts',
  'packages/storage/src/memory/segmented-memory.test.ts',
  'packages/storage/test/container-lock.test.ts',
  'packages/storage/test/crash-evidence.test.ts',
  'packages/storage/test/crash.test.ts',
  'packages/storage/test/directory-lock.test.ts',
  'packages/storage/test/large-checkpoint.test.ts',
  'packages/storage/test/log-corruption.test.ts',
  'packages/storage/test/reader-beside-writer.test.ts',
  'packages/storage/test/replaced-files.test.ts',
  'packages/storage/test/several-processes.test.ts',

  // These go through many cases of one feature.
  'apps/cli/test/follower.test.ts',
  'apps/cli/test/security-commands.test.ts',
  'apps/node/test/access-matrix.test.ts',
  'apps/node/test/console-list.test.ts',
  'apps/node/test/distance.test.ts',
  'apps/node/test/drift.test.ts',
  'apps/node/test/eviction.test.ts',
  'apps/node/test/exports.test.ts',
  'apps/node/test/fences.test.ts',
  'apps/node/test/groups.test.ts',
  'apps/node/test/grpc-resets.test.ts',
  'apps/node/test/grpc.test.ts',
  'apps/node/test/moves.test.ts',
  'apps/node/test/purging.test.ts',
  'apps/node/test/request-fields.test.ts',
  'apps/redis/test/contention.test.ts',
  'apps/redis/test/databases.test.ts',
  'apps/redis/test/eviction.test.ts',
  'apps/redis/test/joining.test.ts',
  'apps/redis/test/order.test.ts',
  'apps/redis/test/popular-values.test.ts',
  'apps/redis/test/pubsub-faults.test.ts',
  'apps/redis/test/refusals.test.ts',
  'apps/redis/test/several-keys.test.ts',
  'apps/redis/test/simulation/',
  'apps/redis/test/undeclared-keys.test.ts',
  'apps/redis/test/users.test.ts',
  'apps/workspace-checks/test/partial-import.test.ts',
  'apps/workspace-checks/test/transactions-alike.test.ts',
  'apps/workspace-checks/test/typed-schemas.test.ts',
  'packages/replication/test/large-values.test.ts',
  'packages/storage/test/expired-records.test.ts',
  'packages/storage/test/files.test.ts',
  'packages/storage/test/log-cut.test.ts',
  'packages/storage/test/log-end.test.ts',
  'packages/storage/test/model.test.ts',
  'packages/storage/test/paced-checkpoint.test.ts',
  'packages/streams/test/frame-socket.test.ts',
  'proto/src/session-reader.test.ts',

  // This tries each fault of a connection at each step of a stream.
  'packages/streams/test/faults.test.ts',

  // This needs the real time.
  'packages/simulator/test/expiry-date.test.ts',

  // These run many seeds of the simulator, or long ones.
  'packages/simulator/src/runner/liveness.test.ts',
  'packages/simulator/test/backups/',
  'packages/simulator/test/blocked-files.test.ts',
  'packages/simulator/test/bug-paths.test.ts',
  'packages/simulator/test/certain-outcomes.test.ts',
  'packages/simulator/test/clock-histories/',
  'packages/simulator/test/contended-commits.test.ts',
  'packages/simulator/test/determinism.test.ts',
  'packages/simulator/test/failing-seed.test.ts',
  'packages/simulator/test/far-clients.test.ts',
  'packages/simulator/test/clock-gaps.test.ts',
  'packages/simulator/test/near-stalls.test.ts',
  'packages/simulator/test/short-timeouts.test.ts',
  'packages/simulator/test/hard-days.test.ts',
  'packages/simulator/test/health.test.ts',
  'packages/simulator/test/invariants.test.ts',
  'packages/simulator/test/large-clusters.test.ts',
  'packages/simulator/test/quotas-under-faults.test.ts',
  'packages/simulator/test/quotas.test.ts',
  'packages/simulator/test/round-trips.test.ts',
  'packages/simulator/test/same-modules.test.ts',
  'packages/simulator/test/scenarios.test.ts',
  'packages/simulator/test/sick-nodes.test.ts',
  'packages/simulator/test/sleep.test.ts',
  'packages/simulator/test/slow-disks.test.ts',
  'packages/simulator/test/stuck-operations.test.ts',
  'packages/simulator/test/watchdog.test.ts',
];

/** This stays in `npm test` although its folder is long: three real processes, one of which is killed. */
export const quickExceptions = ['apps/local-cluster/test/basic-operations.test.ts'];
