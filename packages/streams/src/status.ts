/** Derives the gRPC status of a stream from its trailers or, if it has none, from the way in which HTTP ended it. */
import { type CallFailure, errorTrailerKey } from '@kv/proto';

export type Headers = Readonly<Record<string, string | string[] | number | undefined>>;

/** These are the numbers of google.rpc.Code. */
export const cancelledStatus = 1;
const unknownStatus = 2;
export const resourceExhaustedStatus = 8;
const permissionDeniedStatus = 7;
export const unimplementedStatus = 12;
export const internalStatus = 13;
export const unavailableStatus = 14;
const unauthenticatedStatus = 16;

/** This table follows gRPC's "HTTP to gRPC Status Code Mapping". */
const statusOfHttp: Readonly<Record<number, number>> = {
  400: internalStatus,
  401: unauthenticatedStatus,
  403: permissionDeniedStatus,
  404: unimplementedStatus,
  429: unavailableStatus,
  502: unavailableStatus,
  503: unavailableStatus,
  504: unavailableStatus,
};

/** The status for each error code of RST_STREAM (RFC 9113, section 7). Other codes are internal errors. */
const statusOfReset: Readonly<Record<number, number>> = {
  0x7: unavailableStatus, // REFUSED_STREAM
  0x8: cancelledStatus, // CANCEL
  0xb: resourceExhaustedStatus, // ENHANCE_YOUR_CALM
  0xc: permissionDeniedStatus, // INADEQUATE_SECURITY
};

/**
 * Returns the status in trailers, or in the headers of a response that has only a status. Returns `undefined` if they hold none.
 */
export function statusIn(headers: Headers): CallFailure | undefined {
  const status = headers['grpc-status'];
  if (status === undefined) return undefined;
  const code = /^\d{1,3}$/.test(String(status)) ? Number(status) : unknownStatus;
  const trailer = headers[errorTrailerKey];
  return {
    status: code,
    details: decoded(headers['grpc-message']),
    trailer: typeof trailer === 'string' ? Buffer.from(trailer, 'base64') : undefined,
  };
}

/** Returns a failure if the response is not gRPC, such as a web page. Returns `undefined` if messages may follow. */
export function refusalIn(headers: Headers): CallFailure | undefined {
  const httpStatus = Number(headers[':status']);
  if (httpStatus !== 200) {
    return { status: statusOfHttp[httpStatus] ?? unknownStatus, details: `HTTP status ${httpStatus}` };
  }
  const type = headers['content-type'];
  if (typeof type === 'string' && /^application\/grpc(?:$|[+;])/.test(type)) return undefined;
  return { status: unknownStatus, details: `an answer of type ${String(type)}` };
}

/** Derives a status for a stream that ended without one. */
export function statusOfEnd({
  resetCode,
  connectionIsLost,
  cause,
}: {
  readonly resetCode: number | undefined;
  readonly connectionIsLost: boolean;
  readonly cause: Error | undefined;
}): CallFailure {
  if (connectionIsLost) {
    const reason = cause === undefined ? '' : `: ${cause.message}`;
    return { status: unavailableStatus, details: `the connection was lost${reason}`, cause };
  }
  const code = resetCode ?? 0;
  const status = statusOfReset[code] ?? internalStatus;
  const details =
    cause?.message ?? (code === 0 ? 'the peer sent no status' : `it was reset with code ${code}`);
  return { status, details: `the stream ended: ${details}`, cause };
}

/** Decodes percent-encoded UTF-8. Malformed text is returned as it is, since it says more than no text. */
function decoded(message: Headers[string]): string {
  const text = message === undefined ? '' : String(message);
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
