/**
 * A busy stream moves its messages from HTTP/2 to a TCP or TLS connection of its own, its frame socket, where they cost less. They
 * keep their length prefixes. The gRPC call stays open beside the socket, and goes on carrying the credentials, the limits, the
 * drain and the status.
 *
 * ```
 * caller                                        node
 *   gRPC    header kv-frames: 1             ->
 *           <-  header kv-frames: TOKEN
 *   socket  "KVF1" TOKEN                    ->     on the same port
 *           <-  an empty message
 *   gRPC    an empty message                ->     all later messages travel on the socket
 *   socket  an empty message                ->     a ping, which any bytes answer
 *   gRPC    <-  trailer kv-frames: BYTES           the status holds once so many bytes have arrived on the socket
 * ```
 *
 * Messages travel by gRPC until the node has answered on the socket. So nothing waits for the change, and nothing is lost if an
 * older node makes no offer, or a proxy does not pass the socket on.
 */
export const framesHeader = 'kv-frames';

/** No HTTP request and no TLS handshake begins like this. */
export const helloPrefix = 'KVF1';

export const emptyFrame = Buffer.alloc(5);

/** A stream changes over once it has sent this many messages, so that a short-lived process does not pay for a second handshake. */
export const changeOverMessages = 16;
