import { adapterLoads } from './adapter-loads.js';
import { cliLoads } from './cli-loads.js';
import { clientLoads } from './client-loads.js';
import { embeddedLoads, levelLoads } from './embedded-loads.js';
import { gatewayLoads } from './gateway-loads.js';
import type { Load } from './table.js';

export const loads: readonly Load[] = [
  clientLoads,
  adapterLoads,
  cliLoads,
  gatewayLoads,
  embeddedLoads,
  levelLoads,
].flat();
