import { calmConditions } from './calm-conditions.js';
import type { Condition, LayoutName } from './condition.js';
import { crowdConditions } from './crowd-conditions.js';
import { faultConditions } from './fault-conditions.js';
import { loadConditions } from './load-conditions.js';
import type { Layout, Zone } from './scene-cluster.js';
import { slowLineConditions } from './slow-line-conditions.js';
import { slowLinkConditions } from './slow-link-conditions.js';
import { workConditions } from './work-conditions.js';
import { writeConditions } from './write-conditions.js';
import { zoneConditions } from './zone-conditions.js';

/** One layout under one condition. Its name is `condition/layout`, or `condition/layout/zone` if it affects a node in that zone. */
export interface Scene {
  readonly condition: Condition;
  readonly layout: Layout;
  readonly zone: Zone | 'any';
}

const oneRegion: Layout = {
  nodes: 3,
  knowsZones: true,
  roundTripsMs: { home: { other: 0.8, near: 0.8 }, other: { near: 0.8 } },
  shortTimeoutMs: 100,
};

/** The network adds about 0.25 ms to each of these round trips. */
export const layouts: Readonly<Record<LayoutName, Layout>> = {
  lan: { ...oneRegion, knowsZones: false, roundTripsMs: {} },
  zones: oneRegion,
  six: { ...oneRegion, nodes: 6 },
  nine: { ...oneRegion, nodes: 9, hasClusterWideLoad: true },
  regions: {
    ...oneRegion,
    roundTripsMs: { home: { other: 20, near: 70 }, other: { near: 90 } },
    shortTimeoutMs: 400,
  },
};

const conditions = {
  ...calmConditions,
  ...faultConditions,
  ...zoneConditions,
  ...workConditions,
  ...slowLineConditions,
  ...slowLinkConditions,
  ...loadConditions,
  ...crowdConditions,
  ...writeConditions,
};

export const sceneNames: readonly string[] = Object.entries(conditions).flatMap(([name, { variants }]) =>
  variants.map((variant) => `${name}/${variant}`),
);

export function sceneNamed(name: string): Scene {
  if (!sceneNames.includes(name)) throw new Error(`there is no scene ${name}`);
  const [condition, layout, zone = 'near'] = name.split('/') as [string, LayoutName, Scene['zone']?];
  return { condition: conditions[condition]!, layout: layouts[layout], zone };
}
