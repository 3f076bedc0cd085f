// The geometry of the worker grid. Cells shrink as the cluster grows, so that all of it stays visible.

export interface GridLayout {
  /** Nodes per row. */
  columns: number;
  /** Pods per row within a node. */
  podColumns: number;
  /** Side of a pod's square, including the gap. */
  pod_px: number;
  width_px: number;
  height_px: number;
  /** Height of a node's label, 0 if labels don't fit. */
  name_px: number;
  total_px: number;
}

const GAP_PX = 3;
const EDGE_PX = 2;
const SIZES_PX = [12, 10, 8, 7, 6, 5, 4, 3];
const NAME_PX = 13;
/** Minimum cell width for labels. */
const NAMED_PX = 52;

export function gridLayout(options: { nodes: number; maxPods: number; width_px: number; height_px: number }): GridLayout {
  const podColumns = Math.max(3, Math.ceil(Math.sqrt(options.maxPods * 1.5)));
  const podRows = Math.max(1, Math.ceil(options.maxPods / podColumns));
  const layouts = SIZES_PX.map((pod_px): GridLayout => {
    const width_px = podColumns * pod_px + 2 * EDGE_PX;
    const name_px = width_px >= NAMED_PX ? NAME_PX : 0;
    const height_px = podRows * pod_px + 2 * EDGE_PX + name_px;
    const columns = Math.max(1, Math.floor((options.width_px + GAP_PX) / (width_px + GAP_PX)));
    return {
      columns,
      podColumns,
      pod_px,
      width_px,
      height_px,
      name_px,
      total_px: Math.ceil(options.nodes / columns) * (height_px + GAP_PX),
    };
  });
  return layouts.find(({ total_px }) => total_px <= options.height_px) ?? layouts.at(-1)!;
}

export interface Point {
  x: number;
  y: number;
}

export function nodeAt(layout: GridLayout, index: number): Point {
  return {
    x: (index % layout.columns) * (layout.width_px + GAP_PX),
    y: Math.floor(index / layout.columns) * (layout.height_px + GAP_PX),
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
  const column = Math.floor(x / (layout.width_px + GAP_PX));
  const row = Math.floor(y / (layout.height_px + GAP_PX));
  if (column < 0 || row < 0 || column >= layout.columns) return undefined;
  const node = row * layout.columns + column;
  const corner = nodeAt(layout, node);
  const podColumn = Math.floor((x - corner.x - EDGE_PX) / layout.pod_px);
  const podRow = Math.floor((y - corner.y - EDGE_PX - layout.name_px) / layout.pod_px);
  if (podColumn < 0 || podColumn >= layout.podColumns || podRow < 0) return { node };
  return { node, pod: podRow * layout.podColumns + podColumn };
}
