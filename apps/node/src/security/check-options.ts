import { isLoopback } from '@kv/access';

import { StartFailure } from '../errors.js';
import { defaults, type NodeOptions, type SecurityOptions } from '../options.js';
import type { Logger } from '../base-ports.js';

/** @throws StartFailure `usage` for an incomplete setting, with which a node would be less secure than it looks */
export function checkSecurityOptions(options: SecurityOptions): void {
  const { tlsCertFile, tlsKeyFile, tlsCaFile, tlsClientAuth } = options;
  const isTlsWanted = (tlsCertFile ?? tlsKeyFile ?? tlsCaFile) !== undefined;
  if (isTlsWanted && (tlsCertFile === undefined || tlsKeyFile === undefined)) {
    throw new StartFailure('usage', 'TLS needs both --tls-cert and --tls-key');
  }
  if (tlsClientAuth === true && tlsCaFile === undefined) {
    throw new StartFailure('usage', '--tls-client-auth needs --tls-ca, the authority that signs for clients');
  }
}

/** Logs a warning at the start if the node is open to others. */
export function warnIfOpen(options: NodeOptions, logger: Logger): void {
  const { host = defaults.host, httpHost = defaults.httpHost, httpPort } = options;
  const exposed = (httpPort === undefined ? [host] : [host, httpHost]).find((each) => !isLoopback(each));
  if (options.transition === true) {
    logger.warn(
      {},
      'in transition: whoever reaches the port may do everything, until a start without --transition',
    );
  } else if (exposed !== undefined && options.tlsCertFile === undefined) {
    logger.warn(
      { host: exposed },
      'listening beyond loopback without TLS: others can read and change the traffic; see --tls-cert',
    );
  }
}
