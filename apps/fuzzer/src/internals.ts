// Decoders that their packages do not export.
export { UnreadableInputError } from '../../cli/dist/errors.js';
export { parseRecordLine, recordFields } from '../../cli/dist/record-line.js';
export { readRecords as readImport } from '../../cli/dist/records/records.js';
export { fromKeys, toKeys } from '../../node/dist/messages/key-column.js';
export { fromNotices, toNotices } from '../../node/dist/messages/notice-messages.js';
export { fromReadAnswers, toReadAnswers } from '../../node/dist/messages/read-results.js';
export {
  fromUpdateRequest,
  toTracedVersion,
  toUpdateRequest,
} from '../../node/dist/messages/update-messages.js';
export { fromWriteAnswers, toWriteAnswers } from '../../node/dist/messages/write-results.js';
export { localPrincipal } from '../../node/dist/security/principal.js';
export { toCommitRequest } from '../../node/dist/server/commit-messages.js';
export { LuaLoader } from '../../redis/dist/lua/lua.js';
export { CommandError, ProtocolError } from '../../redis/dist/resp/errors.js';
export { Parser } from '../../redis/dist/resp/parser.js';
export { Writer } from '../../redis/dist/resp/writer.js';
export { Hash, List, MemberSet } from '../../redis/dist/values/collections.js';
export { encode as encodeItems } from '../../redis/dist/values/encoding.js';
export { SortedSet } from '../../redis/dist/values/sorted-set.js';
export { collectionOf, stringOf } from '../../redis/dist/values/value.js';
export { checkUpdate } from '../../../packages/replication/dist/coordinator/check-request.js';
export { checkCommit } from '../../../packages/replication/dist/coordinator/transactions/commit-request.js';
export { keysIn, listOf } from '../../../packages/replication/dist/coordinator/transactions/status.js';
export { decodeReceipts, encodeReceipts } from '../../../packages/replication/dist/quorum/receipt.js';
export { ReceiptRing } from '../../../packages/replication/dist/coordinator/updates/receipt-ring.js';
