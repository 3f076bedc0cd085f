import type { Selected } from "../state/dashboard.ts";
import { isPodSelected, type NodeView, podState } from "../state/fleet.ts";
import { type GridLayout, nodeAt, podAt } from "./layout.ts";

/** Draws all nodes and pods. One call takes a few milliseconds with 10,000 pods. */
export function drawGrid(
  canvas: HTMLCanvasElement,
  nodes: readonly NodeView[],
  layout: GridLayout,
  marked: { cursor: number; selected?: Selected },
): void {
  const context = canvas.getContext("2d");
  if (!context) return;
  const scale = devicePixelRatio;
  const width = canvas.clientWidth;
  canvas.width = width * scale;
  canvas.height = layout.total_px * scale;
  context.scale(scale, scale);
  const style = getComputedStyle(canvas);
  const color = (name: string) => style.getPropertyValue(`--${name}`);
  const surface = color("surface");
  const ink = color("ink");
  const fault = color("fault");
  const select = color("blue");
  const colors = { ready: color("ok"), completed: color("soft"), waiting: color("warn"), leaving: color("line"), broken: fault };
  context.font = `11px ${style.fontFamily}`;
  context.textBaseline = "top";
  const side = layout.pod_px - Math.max(1, Math.round(layout.pod_px / 6));
  nodes.forEach((node, at) => {
    const { x, y } = nodeAt(layout, at);
    const isHealthy = node.entry.state === "running" && node.entry.ready !== false;
    context.fillStyle = surface;
    context.fillRect(x, y, layout.width_px, layout.height_px);
    const edge = at === marked.cursor || node.key === marked.selected ? select : isHealthy ? undefined : fault;
    if (edge) {
      context.strokeStyle = edge;
      context.lineWidth = 1.5;
      context.strokeRect(x + 0.75, y + 0.75, layout.width_px - 1.5, layout.height_px - 1.5);
    }
    if (layout.name_px > 0) {
      context.fillStyle = isHealthy ? ink : fault;
      context.fillText(node.name, x + 4, y + 3, layout.width_px - 8);
    }
    node.pods.forEach((pod, index) => {
      const position = podAt(layout, index);
      context.fillStyle = isPodSelected(pod, marked.selected) ? select : colors[podState(pod)];
      context.fillRect(x + position.x, y + position.y, side, side);
    });
  });
}
