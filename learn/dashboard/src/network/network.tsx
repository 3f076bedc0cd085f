import { cutsLinks } from "@flotilla/faults";
import type { RefObject } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { linkFaults } from "../state/links.ts";
import { type Anchor, buildArcs, STRIP_HEIGHT_PX } from "./arcs.ts";
import { Flag } from "./flag.tsx";
import { useMessages } from "./messages.ts";

/**
 * Renders the network above the columns: links between nodes, the etcd leader's flag, and Raft
 * traffic. The links are buttons. Everything else duplicates information shown elsewhere, so it is
 * hidden from screen readers.
 */
export function Network({
  columns,
  names,
}: {
  columns: RefObject<HTMLElement | null>;
  names: string;
}) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const anchors = useAnchors(columns, names);
  const strip = useRef<HTMLDivElement>(null);

  const fleet = dashboard.fleet.value;
  const members = fleet.controlPlanes.filter(({ member }) => member).map(({ name }) => name);
  const arcs = buildArcs(anchors, members, linkFaults(dashboard.table.value));
  useMessages(strip, anchors, arcs, fleet);

  return (
    <div class="network" ref={strip} style={{ height: `${STRIP_HEIGHT_PX}px` }}>
      {/* biome-ignore lint/a11y/noSvgWithoutTitle: each link in it has its own title */}
      <svg width="100%" height={STRIP_HEIGHT_PX}>
        {arcs.map(({ a, b, path, fault }) => {
          const title = [texts.nodes.link(a, b), fault?.label].filter(Boolean).join(": ");
          const select = () => (dashboard.selected.value = `link/${a}/${b}`);
          return (
            // In SVG, names of attributes are case-sensitive, so it is "tabindex".
            // biome-ignore lint/a11y/useSemanticElements: a drawing can't contain a button
            <g
              key={`${a} ${b}`}
              class="link"
              role="button"
              tabindex={0}
              aria-label={title}
              aria-pressed={dashboard.selected.value === `link/${a}/${b}`}
              data-broken={fault ? (cutsLinks(fault.action) ? "cut" : "slow") : undefined}
              onClick={select}
              onKeyDown={(event) => {
                if (event.key !== "Enter" && event.key !== " ") return;
                event.preventDefault(); // the space bar would scroll the page
                select();
              }}
            >
              <title>{title}</title>
              <path class="hit-area" d={path} />
              <path class="line" d={path} />
            </g>
          );
        })}
      </svg>
      <Flag x={anchors.find(({ name }) => name === fleet.leader)?.x} />
    </div>
  );
}

/** Measures the columns' positions. Only the first row is connected to the network. */
function useAnchors(columns: RefObject<HTMLElement | null>, names: string): Anchor[] {
  const [anchors, setAnchors] = useState<Anchor[]>([]);
  useEffect(() => {
    const list = columns.current?.querySelector(".columns");
    if (!list) return;
    const measure = () => {
      const nodes = [...list.querySelectorAll<HTMLElement>("[data-node]")];
      const top = nodes[0]?.offsetTop;
      setAnchors(
        nodes
          .filter(({ offsetTop }) => offsetTop === top)
          .map((element) => ({
            name: element.dataset["node"]!,
            x: element.offsetLeft + element.offsetWidth / 2,
          })),
      );
    };
    const observer = new ResizeObserver(measure);
    observer.observe(list);
    measure();
    return () => observer.disconnect();
  }, [names]);
  return anchors;
}
