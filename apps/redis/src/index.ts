export { type Gateway, startGateway } from './gateway.js';
export type { GatewayOptions, ListenTls } from './options.js';
export type { GatewayPorts } from './ports.js';
