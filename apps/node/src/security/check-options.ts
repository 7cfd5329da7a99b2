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

/**
 * Returns why the node may not serve keys on this host, or undefined if it may. Neither TLS nor a cluster secret counts as
 * protection, because they keep no client out.
 */
export function exposureRefusal(flag: string, host: string, options: SecurityOptions): string | undefined {
  const authenticatesClients = options.usersFile !== undefined || options.tlsClientAuth === true;
  const isMeantToBeOpen = options.openAccess === true || options.transition === true;
  if (isLoopback(host) || authenticatesClients || isMeantToBeOpen) return undefined;
  return (
    `${flag} ${host} is beyond loopback, where everybody who reaches the port could read and delete all keys. ` +
    'Authenticate clients with --users FILE or --tls-client-auth, or allow that with --open-access (KV_OPEN_ACCESS=true)'
  );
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
