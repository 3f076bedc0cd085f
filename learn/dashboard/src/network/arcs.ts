import type { LinkFault } from "../state/links.ts";

export interface Anchor {
  name: string;
  x: number;
}
export interface Arc {
  a: string;
  b: string;
  path: string;
  fault?: LinkFault;
}

export const STRIP_HEIGHT_PX = 38;
const LOWEST_PX = 10;
/** Space above the highest arc. */
const MARGIN_PX = 4;
/** Arcs of this width have the full height. */
const HIGHEST_AT_PX = 320;

/**
 * Returns the SVG path of the arc between two nodes' columns. Its height grows with their distance.
 */
export function pathBetween(from: number, to: number, widest: number): string {
  const fraction =
    widest > 0 ? Math.min(1, Math.abs(to - from) / Math.min(widest, HIGHEST_AT_PX)) : 0;
  // The middle of this curve has three quarters of the height of its control points.
  const height = (LOWEST_PX + (STRIP_HEIGHT_PX - LOWEST_PX - MARGIN_PX) * fraction) / 0.75;
  const ground = STRIP_HEIGHT_PX;
  const top = STRIP_HEIGHT_PX - height;
  const bend = (to - from) / 5;
  return `M${round(from)} ${ground}C${round(from + bend)} ${round(top)} ${round(to - bend)} ${round(top)} ${round(to)} ${ground}`;
}
const round = (value: number) => Math.round(value * 10) / 10;

/**
 * Returns the arcs to draw between nodes. Links between etcd members are always drawn, all others
 * only when they have a fault.
 */
export function buildArcs(
  anchors: readonly Anchor[],
  members: readonly string[],
  faults: readonly LinkFault[],
): Arc[] {
  const positions = new Map(anchors.map(({ name, x }) => [name, x]));
  const widest = Math.max(0, ...anchors.map(({ x }) => x)) - Math.min(...anchors.map(({ x }) => x));
  const links = new Map<string, Omit<Arc, "path">>();
  members.forEach((a, at) => {
    for (const b of members.slice(at + 1)) links.set(`${a} ${b}`, { a, b });
  });
  for (const fault of faults) links.set(`${fault.a} ${fault.b}`, { a: fault.a, b: fault.b, fault });
  const arcs: Arc[] = [];
  for (const link of links.values()) {
    const from = positions.get(link.a);
    const to = positions.get(link.b);
    if (from === undefined || to === undefined) continue;
    arcs.push({ ...link, path: pathBetween(from, to, widest) });
  }
  return arcs;
}
