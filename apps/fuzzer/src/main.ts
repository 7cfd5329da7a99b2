/** `npm run fuzz [-- --seed N --target NAME --cases N]`: damaged input for every decoder that this project wrote. */
import { inspect, parseArgs } from 'node:util';

import { fuzz } from './target.js';
import { keys, readAnswers, writeAnswers } from './targets/columns.js';
import { checkpoint, intake, log } from './targets/files.js';
import { frameSocket } from './targets/frame-socket.js';
import { ndjsonFile, ndjsonLine } from './targets/ndjson.js';
import { packedEntries, packedKeys } from './targets/packed-reads.js';
import { trace } from './targets/receipts.js';
import { record } from './targets/records.js';
import { luaMsgpack, luaStruct, redisValue } from './targets/redis-values.js';
import { resp } from './targets/resp.js';
import { commitRequest, commitResponse, intent, status, transactionStep } from './targets/transactions.js';
import { noticesRequest, noticesResponse, watchRequest, watchResponse } from './targets/watches.js';
import { frames, sessionRequest, sessionResponse } from './targets/wire.js';

const targets = {
  frames,
  frameSocket,
  sessionRequest,
  sessionResponse,
  watchRequest,
  watchResponse,
  noticesRequest,
  noticesResponse,
  commitRequest,
  commitResponse,
  transactionStep,
  packedKeys,
  packedEntries,
  trace,
  keys,
  readAnswers,
  writeAnswers,
  record,
  intent,
  status,
  intake,
  log,
  checkpoint,
  ndjsonLine,
  ndjsonFile,
  resp,
  redisValue,
  luaStruct,
  luaMsgpack,
};

const { values } = parseArgs({
  options: { seed: { type: 'string', default: '1' }, target: { type: 'string' }, cases: { type: 'string' } },
});
const chosen = Object.entries(targets).filter(([name]) => name === (values.target ?? name));
if (chosen.length === 0 || ![values.seed, values.cases ?? '1'].every((text) => /^\d{1,9}$/.test(text))) {
  process.stderr.write(`expected whole numbers, and as --target one of ${Object.keys(targets).join(', ')}\n`);
  process.exit(2);
}

// Most cases end in an error, and its stack would be most of their cost. A case that is repeated alone has one.
if (values.cases !== '1') Error.stackTraceLimit = 0;

let total = 0;
for (const [name, target] of chosen) {
  const { taken, refused, failures } = await fuzz(
    { ...target, cases: Number(values.cases ?? target.cases) },
    Number(values.seed),
  );
  total += taken + refused + failures.length;
  process.stdout.write(`${name.padEnd(16)} ${taken} taken, ${refused} refused\n`);
  for (const { seed, error } of failures) {
    process.stdout.write(
      `FAILED: npm run fuzz -- --target ${name} --seed ${seed} --cases 1\n${inspect(error)}\n`,
    );
  }
  // A target whose inputs are all taken, or all refused, no longer reaches the code that it is for.
  const isOneSided = values.cases === undefined && (taken === 0 || refused === 0);
  if (isOneSided) process.stdout.write(`FAILED: all cases of ${name} end alike\n`);
  if (failures.length > 0 || isOneSided) process.exitCode = 1;
}
process.stdout.write(`${total} cases\n`);
