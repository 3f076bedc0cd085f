import { useEffect, useRef, useState } from "preact/hooks";
import { useMedia } from "../layout/use-media.ts";
import { useDashboard, useSettings, useTexts } from "../state/context.ts";
import { countPods, isHealthy, type NodeView } from "../state/fleet.ts";
import { splitKey } from "../text/names.ts";
import { drawGrid } from "./draw.ts";
import { computeHeight, type GridLayout, gridLayout, hitAt } from "./layout.ts";

const MIN_ZONE_WIDTH_PX = 160;
const ZONE_GAP_PX = 12;

const sumOfPods = (nodes: readonly NodeView[]): number =>
  nodes.reduce((sum, node) => sum + countPods(node), 0);

/** Renders the workers of a large cluster, grouped by zone. */
export function NodeGrid({ nodes }: { nodes: readonly NodeView[] }) {
  const texts = useTexts();
  const field = useRef<HTMLDivElement>(null);
  const [widthPx, setWidth] = useState(800);

  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => entry && setWidth(entry.contentRect.width));
    if (field.current) observer.observe(field.current);
    return () => observer.disconnect();
  }, []);

  const zones = [...Map.groupBy(nodes, ({ entry }) => entry.zone ?? "")].sort(([a], [b]) =>
    a.localeCompare(b, "en", { numeric: true }),
  );
  const columns = Math.max(
    1,
    Math.min(zones.length, Math.floor((widthPx + ZONE_GAP_PX) / (MIN_ZONE_WIDTH_PX + ZONE_GAP_PX))),
  );
  const layout = gridLayout({
    nodes: Math.max(...zones.map(([, members]) => members.length)),
    maxPods: nodes.reduce((max, node) => Math.max(max, countPods(node)), 1),
    widthPx: (widthPx + ZONE_GAP_PX) / columns - ZONE_GAP_PX,
    heightPx: Math.max(320, innerHeight - 460) / Math.ceil(zones.length / columns),
  });
  const hint = layout.podPx > 0 ? texts.nodes.fleetHint : texts.nodes.tilesHint;
  const hasZones = zones.some(([zone]) => zone !== "");

  return (
    <div class="field" ref={field}>
      <h2>
        {texts.nodes.fleet(nodes.length, sumOfPods(nodes))} <small>{hint}</small>
      </h2>
      <div
        class="zones"
        style={{
          gridTemplateColumns: `repeat(${columns}, minmax(0, 1fr))`,
          gap: `${ZONE_GAP_PX}px`,
        }}
      >
        {zones.map(([zone, members]) => (
          <div key={zone}>
            {hasZones && <ZoneTitle zone={zone} nodes={members} />}
            <ZoneGrid nodes={members} layout={layout} label={zone ? `${zone}. ${hint}` : hint} />
          </div>
        ))}
      </div>
    </div>
  );
}

function ZoneTitle({ zone, nodes }: { zone: string; nodes: readonly NodeView[] }) {
  const { nodes: strings } = useTexts();
  const unhealthy = nodes.filter((node) => !isHealthy(node)).length;
  return (
    <h3>
      {zone || strings.noZone} {unhealthy > 0 && <strong>{strings.unhealthy(unhealthy)}</strong>}{" "}
      <small>{strings.fleet(nodes.length, sumOfPods(nodes))}</small>
    </h3>
  );
}

function ZoneGrid({
  nodes,
  layout,
  label,
}: {
  nodes: readonly NodeView[];
  layout: GridLayout;
  label: string;
}) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const theme = useSettings().theme.value;
  const canvas = useRef<HTMLCanvasElement>(null);
  const [cursor, setCursor] = useState(-1);
  const [tooltip, setTooltip] = useState("");
  const isDark = useMedia("(prefers-color-scheme: dark)");
  const selected = dashboard.selected.value;
  useEffect(() => {
    if (canvas.current) drawGrid(canvas.current, nodes, layout, { cursor, selected });
  }, [nodes, layout, cursor, selected, theme, isDark]);

  const find = (event: MouseEvent) => {
    const hit = hitAt(layout, { x: event.offsetX, y: event.offsetY });
    const node = hit && nodes[hit.node];
    return { node, pod: hit?.pod === undefined ? undefined : node?.pods[hit.pod] };
  };
  const describe = (node: NodeView) => `${node.name}, ${texts.nodes.pods(countPods(node))}`;
  const steps: Record<string, number> = {
    ArrowLeft: -1,
    ArrowRight: 1,
    ArrowUp: -layout.columns,
    ArrowDown: layout.columns,
  };
  return (
    <canvas
      ref={canvas}
      style={{ height: `${computeHeight(layout, nodes.length)}px` }}
      tabIndex={0}
      role="slider"
      aria-valuemin={1}
      aria-valuemax={nodes.length}
      aria-valuenow={cursor + 1}
      aria-valuetext={nodes[cursor] && describe(nodes[cursor])}
      aria-label={label}
      title={tooltip}
      onPointerMove={(event) => {
        const { node, pod } = find(event);
        if (node && pod) {
          setTooltip(`${node.name} · ${splitKey(pod.key)[1]}: ${pod.entry.status}`);
        } else {
          setTooltip(node ? describe(node) : "");
        }
      }}
      onClick={(event) => {
        const { node, pod } = find(event);
        if (node) dashboard.selected.value = pod?.key ?? node.key;
      }}
      onKeyDown={(event) => {
        const step = steps[event.key];
        if (step !== undefined) {
          event.preventDefault();
          setCursor(Math.min(nodes.length - 1, Math.max(0, cursor + step)));
        } else if (event.key === "Enter" && nodes[cursor]) {
          dashboard.selected.value = nodes[cursor].key;
        }
      }}
    />
  );
}
