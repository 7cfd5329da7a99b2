/**
 * A busy stream moves its messages from HTTP/2 to a TCP or TLS connection of its own, its frame socket, where they cost less. They
 * keep their length prefixes. The gRPC call stays open beside the socket, and goes on carrying the credentials, the limits, the
 * drain and the status.
 *
 * ```
 * caller                                        node
 *   gRPC    header kv-frames: 2             ->
 *           <-  header kv-frames: TOKEN
 *   socket  "KVF2" TOKEN                    ->     on the same port
 *           <-  an empty message
 *   gRPC    an empty message                ->     all later requests travel on the socket
 *           <-  an empty message                   all later answers travel on the socket
 *   both    an empty message                ->     a ping (`silence-detector.ts`)
 *           <-  an empty message
 *   socket  a message of one zero byte      ->     the end of the requests
 *   gRPC    <-  trailer kv-frames: BYTES           the status holds once so many bytes have arrived on the socket
 * ```
 *
 * Messages travel by gRPC until the node has answered on the socket. So nothing is lost if a node makes no offer, or a proxy
 * does not pass the socket on. Either connection may be the faster one, so each end holds back what arrives on the socket until the
 * first empty message has come by gRPC.
 */
import { framed } from '@kv/proto';

export const framesHeader = 'kv-frames';

/** Ends with different versions stay on gRPC. */
export const framesVersion = '2';

/** No HTTP request and no TLS handshake begins like this. */
export const helloPrefix = `KVF${framesVersion}`;

export const emptyFrame = Buffer.alloc(5);

/**
 * The requests end with a message, because many proxies close the whole connection when one half is closed. No protobuf message
 * begins with a zero byte.
 */
export const endFrame = framed(Buffer.of(0));

export function isEndMessage(message: Buffer): boolean {
  return message.length === 1 && message[0] === 0;
}

/** A stream changes over once it has sent this many messages, so that a short-lived process does not pay for a second handshake. */
export const changeOverMessages = 16;
