// The geometry of the worker grid. Cells shrink as the cluster grows, so that all of it stays visible. When not even the smallest
// dots for pods fit, each node is a plain tile.

export interface GridLayout {
  /** Nodes per row. */
  columns: number;
  /** Pods per row within a node. */
  podColumns: number;
  /** Side of a pod's square, including the gap. 0 if nodes are tiles. */
  pod_px: number;
  width_px: number;
  height_px: number;
  /** Height of a node's label, 0 if labels don't fit. */
  name_px: number;
  gap_px: number;
}

const GAP_PX = 3;
const EDGE_PX = 2;
const SIZES_PX = [12, 10, 8, 7, 6, 5, 4, 3];
const TILE_SIZES_PX = [14, 12, 10, 8, 7, 6, 5, 4];
const TILE_GAP_PX = 1;
const NAME_PX = 13;
/** Minimum cell width for labels. */
const NAMED_PX = 52;

/** Returns the largest cells with which the nodes fit into the height. Dots may need 1.5 times that, and tiles get half. */
export function gridLayout(options: { nodes: number; maxPods: number; width_px: number; height_px: number }): GridLayout {
  const podColumns = Math.max(3, Math.ceil(Math.sqrt(options.maxPods * 1.5)));
  const podRows = Math.max(1, Math.ceil(options.maxPods / podColumns));
  const withColumns = (cell: Omit<GridLayout, "columns" | "podColumns">): GridLayout => {
    const columns = Math.max(1, Math.floor((options.width_px + cell.gap_px) / (cell.width_px + cell.gap_px)));
    return { ...cell, columns, podColumns };
  };
  const withPods = SIZES_PX.map((pod_px) => {
    const width_px = podColumns * pod_px + 2 * EDGE_PX;
    const name_px = width_px >= NAMED_PX ? NAME_PX : 0;
    return withColumns({ pod_px, width_px, height_px: podRows * pod_px + 2 * EDGE_PX + name_px, name_px, gap_px: GAP_PX });
  });
  const tiles = TILE_SIZES_PX.map((side) => withColumns({ pod_px: 0, width_px: side, height_px: side, name_px: 0, gap_px: TILE_GAP_PX }));
  const fitting = (layouts: GridLayout[], share: number) =>
    layouts.find((layout) => heightOf(layout, options.nodes) <= options.height_px * share);
  return fitting(withPods, 1) ?? fitting(withPods.slice(-1), 1.5) ?? fitting(tiles, 0.5) ?? tiles.at(-1)!;
}

/** The height of this many nodes, in pixels. */
export const heightOf = (layout: GridLayout, nodes: number): number =>
  Math.ceil(nodes / layout.columns) * (layout.height_px + layout.gap_px);

export interface Point {
  x: number;
  y: number;
}

export function nodeAt(layout: GridLayout, index: number): Point {
  return {
    x: (index % layout.columns) * (layout.width_px + layout.gap_px),
    y: Math.floor(index / layout.columns) * (layout.height_px + layout.gap_px),
  };
}

/** A pod's position within its node's cell. */
export function podAt(layout: GridLayout, index: number): Point {
  return {
    x: EDGE_PX + (index % layout.podColumns) * layout.pod_px,
    y: EDGE_PX + layout.name_px + Math.floor(index / layout.podColumns) * layout.pod_px,
  };
}

/** Returns the node and the pod at this point. */
export function hitAt(layout: GridLayout, { x, y }: Point): { node: number; pod?: number } | undefined {
  const column = Math.floor(x / (layout.width_px + layout.gap_px));
  const row = Math.floor(y / (layout.height_px + layout.gap_px));
  if (column < 0 || row < 0 || column >= layout.columns) return undefined;
  const node = row * layout.columns + column;
  if (layout.pod_px === 0) return { node };
  const corner = nodeAt(layout, node);
  const podColumn = Math.floor((x - corner.x - EDGE_PX) / layout.pod_px);
  const podRow = Math.floor((y - corner.y - EDGE_PX - layout.name_px) / layout.pod_px);
  if (podColumn < 0 || podColumn >= layout.podColumns || podRow < 0) return { node };
  return { node, pod: podRow * layout.podColumns + podColumn };
}
