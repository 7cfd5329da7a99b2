/** The ring as SVG around the origin, clockwise from the top. Each copy has a track, the first owner's outermost. */
import type { Ring } from '../src/api.js';

export const outerRadius = 100;
export const innerRadius = 58;

/** More slices would be far thinner than a pixel, so a larger ring is drawn from evenly spaced partitions. */
const slicesMax = 1_024;

/** Makes one path for each member, because thousands of elements would be slow to draw. */
export function pathsByMember({ owners }: Ring): ReadonlyMap<number, string> {
  const paths = new Map<number, string>();
  // Draw at least 64 slices, so that straight edges look round.
  const slices = Math.max(64, Math.min(slicesMax, owners.length));
  for (let slice = 0; slice < slices; slice += 1) {
    const list = owners[Math.floor((slice * owners.length) / slices)] ?? [];
    const track = (outerRadius - innerRadius) / list.length;
    const [from, to] = [slice / slices, (slice + 1) / slices];
    for (const [rank, member] of list.entries()) {
      const outer = outerRadius - rank * track;
      const inner = outer - track + 1.5;
      const corners = [point(from, outer), point(to, outer), point(to, inner), point(from, inner)];
      paths.set(member, `${paths.get(member) ?? ''}M${corners.join('L')}Z`);
    }
  }
  return paths;
}

/** @param turn the angle as a fraction of the full circle */
export function point(turn: number, radius: number): string {
  const angle = 2 * Math.PI * turn;
  return `${(radius * Math.sin(angle)).toFixed(2)} ${(-radius * Math.cos(angle)).toFixed(2)}`;
}

export function turnAt(x: number, y: number): number {
  return (Math.atan2(x, -y) / (2 * Math.PI) + 1) % 1;
}
