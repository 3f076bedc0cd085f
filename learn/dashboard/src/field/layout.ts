// The geometry of the worker grid. Cells shrink as the cluster grows, so that all of it stays
// visible. When not even the smallest dots for pods fit, each node is a plain tile.

export interface GridLayout {
  /** Nodes per row. */
  columns: number;
  /** Pods per row within a node. */
  podColumns: number;
  /** Side of a pod's square, including the gap. 0 if nodes are tiles. */
  podPx: number;
  widthPx: number;
  heightPx: number;
  /** Height of a node's label, 0 if labels don't fit. */
  namePx: number;
  gapPx: number;
}

const GAP_PX = 3;
const EDGE_PX = 2;
const SIZES_PX = [12, 10, 8, 7, 6, 5, 4, 3];
const TILE_SIZES_PX = [14, 12, 10, 8, 7, 6, 5, 4];
const TILE_GAP_PX = 1;
const NAME_PX = 13;
/** Minimum cell width for labels. */
const NAMED_PX = 52;

/**
 * Returns the largest cells with which the nodes fit into the height. Dots may need 1.5 times that,
 * and tiles get half.
 */
export function gridLayout(options: {
  nodes: number;
  maxPods: number;
  widthPx: number;
  heightPx: number;
}): GridLayout {
  const podColumns = Math.max(3, Math.ceil(Math.sqrt(options.maxPods * 1.5)));
  const podRows = Math.max(1, Math.ceil(options.maxPods / podColumns));

  const withColumns = (cell: Omit<GridLayout, "columns" | "podColumns">): GridLayout => {
    const columns = Math.max(
      1,
      Math.floor((options.widthPx + cell.gapPx) / (cell.widthPx + cell.gapPx)),
    );
    return { ...cell, columns, podColumns };
  };

  const withPods = SIZES_PX.map((podPx) => {
    const widthPx = podColumns * podPx + 2 * EDGE_PX;
    const namePx = widthPx >= NAMED_PX ? NAME_PX : 0;
    return withColumns({
      podPx,
      widthPx,
      heightPx: podRows * podPx + 2 * EDGE_PX + namePx,
      namePx,
      gapPx: GAP_PX,
    });
  });

  const tiles = TILE_SIZES_PX.map((side) =>
    withColumns({ podPx: 0, widthPx: side, heightPx: side, namePx: 0, gapPx: TILE_GAP_PX }),
  );
  const fitting = (layouts: GridLayout[], share: number) =>
    layouts.find((layout) => computeHeight(layout, options.nodes) <= options.heightPx * share);

  return (
    fitting(withPods, 1) ?? fitting(withPods.slice(-1), 1.5) ?? fitting(tiles, 0.5) ?? tiles.at(-1)!
  );
}

/** Returns the height of this many nodes, in pixels. */
export const computeHeight = (layout: GridLayout, nodes: number): number =>
  Math.ceil(nodes / layout.columns) * (layout.heightPx + layout.gapPx);

export interface Point {
  x: number;
  y: number;
}

export function nodeAt(layout: GridLayout, index: number): Point {
  return {
    x: (index % layout.columns) * (layout.widthPx + layout.gapPx),
    y: Math.floor(index / layout.columns) * (layout.heightPx + layout.gapPx),
  };
}

/** Returns a pod's position within its node's cell. */
export function podAt(layout: GridLayout, index: number): Point {
  return {
    x: EDGE_PX + (index % layout.podColumns) * layout.podPx,
    y: EDGE_PX + layout.namePx + Math.floor(index / layout.podColumns) * layout.podPx,
  };
}

/** Returns the node and the pod at this point. */
export function hitAt(
  layout: GridLayout,
  { x, y }: Point,
): { node: number; pod?: number } | undefined {
  const column = Math.floor(x / (layout.widthPx + layout.gapPx));
  const row = Math.floor(y / (layout.heightPx + layout.gapPx));
  if (column < 0 || row < 0 || column >= layout.columns) return undefined;
  const node = row * layout.columns + column;
  if (layout.podPx === 0) return { node };
  const corner = nodeAt(layout, node);
  const podColumn = Math.floor((x - corner.x - EDGE_PX) / layout.podPx);
  const podRow = Math.floor((y - corner.y - EDGE_PX - layout.namePx) / layout.podPx);
  if (podColumn < 0 || podColumn >= layout.podColumns || podRow < 0) return { node };
  return { node, pod: podRow * layout.podColumns + podColumn };
}
