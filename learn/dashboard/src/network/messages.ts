import { cutsLinks } from "@flotilla/faults";
import type { RefObject } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Fleet } from "../state/fleet.ts";
import { type Anchor, type Arc, pathBetween } from "./arcs.ts";

const TRAVEL_MS = 420;
/** Maximum number of dots in flight. More would be indistinguishable. */
const LIMIT = 24;

/**
 * Animates writes: a request from an API server to the etcd leader as a ring, and the log entry
 * from the leader to its followers as a dot. Draws at most one of each per link and frame, and none
 * on a cut link.
 */
export function useMessages(
  strip: RefObject<HTMLElement | null>,
  anchors: readonly Anchor[],
  arcs: readonly Arc[],
  fleet: Fleet,
): void {
  const before = useRef<{ leader?: string; last: number }>({ last: 0 });

  useEffect(() => {
    const { leader, last } = fleet;
    const grown =
      before.current.leader === leader &&
      last > before.current.last &&
      last - before.current.last < 100_000;
    before.current = { last, ...(leader !== undefined && { leader }) };

    const container = strip.current;
    if (!grown || !leader || !container || matchMedia("(prefers-reduced-motion: reduce)").matches) {
      return;
    }
    const positions = new Map(anchors.map(({ name, x }) => [name, x]));
    const widest = Math.max(...positions.values()) - Math.min(...positions.values());

    const send = (kind: string, from: string, to: string, delay: number) => {
      const start = positions.get(from);
      const end = positions.get(to);
      const link = arcs.find(({ a, b }) => (a === from && b === to) || (a === to && b === from));
      if (cutsLinks(link?.fault?.action)) return;
      if (
        start === undefined ||
        end === undefined ||
        container.querySelectorAll(".message").length >= LIMIT
      ) {
        return;
      }

      const dot = document.createElement("i");
      dot.className = `message ${kind}`;
      dot.style.offsetPath = `path("${pathBetween(start, end, widest)}")`;
      container.append(dot);

      const animation = dot.animate([{ offsetDistance: "0%" }, { offsetDistance: "100%" }], {
        duration: TRAVEL_MS,
        delay,
        easing: "ease-in-out",
        // With a forwards fill, Firefox would retain the dot until the tab is closed.
        fill: "backwards",
      });
      animation.onfinish = () => dot.remove();
    };

    for (const { name, member, traffic } of fleet.controlPlanes) {
      if (name === leader) continue;
      if (traffic && traffic.writes > 0) send("request", name, leader, 0);
      if (member?.role === "follower" || member?.role === "learner") {
        send("entry", leader, name, TRAVEL_MS / 2);
      }
    }
  }, [fleet.last, fleet.leader]);
}
