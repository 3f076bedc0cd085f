import type { PodHealth } from "@flotilla/recording";
import type { Selected } from "../state/dashboard.ts";
import { countPods, isHealthy, isPodSelected, type NodeView, podState } from "../state/fleet.ts";
import { computeHeight, type GridLayout, nodeAt, type Point, podAt } from "./layout.ts";

interface Pen {
  context: CanvasRenderingContext2D;
  layout: GridLayout;
  colors: Record<PodHealth | "surface" | "ink" | "select", string>;
  selected: Selected | undefined;
}

/** Draws nodes and their pods. One call takes a few milliseconds with 10,000 dots or tiles. */
export function drawGrid(
  canvas: HTMLCanvasElement,
  nodes: readonly NodeView[],
  layout: GridLayout,
  { cursor, selected }: { cursor: number; selected: Selected | undefined },
): void {
  const context = canvas.getContext("2d");
  if (!context) return;

  const scale = devicePixelRatio;
  canvas.width = canvas.clientWidth * scale;
  canvas.height = computeHeight(layout, nodes.length) * scale;
  context.scale(scale, scale);

  const style = getComputedStyle(canvas);
  const color = (name: string) => style.getPropertyValue(`--${name}`);
  const health = {
    ready: color("ok"),
    completed: color("soft"),
    waiting: color("warn"),
    leaving: color("line"),
    broken: color("fault"),
  };
  const pen = {
    context,
    layout,
    selected,
    colors: { ...health, surface: color("surface"), ink: color("ink"), select: color("blue") },
  };
  context.font = `11px ${style.fontFamily}`;
  context.textBaseline = "top";

  const draw = layout.podPx > 0 ? drawCell : drawTile;
  nodes.forEach(
    (node, at) => void draw(pen, node, nodeAt(layout, at), at === cursor || node.key === selected),
  );
}

/** Draws a node with a dot for each pod. */
function drawCell(
  { context, layout, colors, selected }: Pen,
  node: NodeView,
  { x, y }: Point,
  isMarked: boolean,
): void {
  context.fillStyle = colors.surface;
  context.fillRect(x, y, layout.widthPx, layout.heightPx);

  if (isMarked || !isHealthy(node)) {
    context.strokeStyle = isMarked ? colors.select : colors.broken;
    context.lineWidth = 1.5;
    context.strokeRect(x + 0.75, y + 0.75, layout.widthPx - 1.5, layout.heightPx - 1.5);
  }
  if (layout.namePx > 0) {
    context.fillStyle = isHealthy(node) ? colors.ink : colors.broken;
    context.fillText(node.name, x + 4, y + 3, layout.widthPx - 8);
  }

  const side = layout.podPx - Math.max(1, Math.round(layout.podPx / 6));
  let index = 0;
  const drawDots = (color: string, count: number) => {
    context.fillStyle = color;
    for (let left = count; left > 0; left--) {
      const position = podAt(layout, index++);
      context.fillRect(x + position.x, y + position.y, side, side);
    }
  };

  for (const pod of node.pods) {
    drawDots(isPodSelected(pod, selected) ? colors.select : colors[podState(pod)], 1);
  }
  for (const [health, count] of Object.entries(node.unlisted ?? {})) {
    drawDots(colors[health as PodHealth], count);
  }
}

/** Draws a node as a square in the color of its own state, or else of its pods' state. */
function drawTile(
  { context, layout, colors, selected }: Pen,
  node: NodeView,
  { x, y }: Point,
  isMarked: boolean,
): void {
  const has = (health: PodHealth) =>
    node.unlisted?.[health] !== undefined || node.pods.some((pod) => podState(pod) === health);
  if (isMarked || node.pods.some((pod) => isPodSelected(pod, selected))) {
    context.fillStyle = colors.select;
  } else if (!isHealthy(node)) {
    context.fillStyle = colors.broken;
  } else if (has("waiting") || has("broken")) {
    context.fillStyle = colors.waiting;
  } else {
    context.fillStyle = countPods(node) > 0 ? colors.ready : colors.leaving;
  }
  context.fillRect(x, y, layout.widthPx, layout.heightPx);
  // Red and green alone look the same to many people.
  if (!isHealthy(node)) context.clearRect(x + 1, y + 1, layout.widthPx - 2, layout.heightPx - 2);
}
