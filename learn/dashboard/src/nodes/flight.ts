import type { RefObject } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

const ANIMATION_MS = 650;

/**
 * Animates pods to their new positions (FLIP). `positions` must change whenever a pod is added,
 * removed or scheduled.
 */
export function usePodAnimation(container: RefObject<HTMLElement | null>, positions: string): void {
  const before = useRef({ positions, rects: new Map<string | undefined, DOMRect>() });
  // The DOM still has the old positions during render, and the new ones when the effect runs.
  if (before.current.positions !== positions) {
    before.current = { positions, rects: rectsIn(container.current) };
  }
  useLayoutEffect(() => {
    const { rects } = before.current;
    if (rects.size === 0 || matchMedia("(prefers-reduced-motion: reduce)").matches) return;
    for (const element of podsIn(container.current)) {
      const old = rects.get(element.dataset["key"]);
      const now = element.getBoundingClientRect();
      if (!old || Math.hypot(old.x - now.x, old.y - now.y) < 2) continue;
      const from = `translate(${old.x - now.x}px, ${old.y - now.y}px)`;
      element.animate([{ transform: from }, { transform: "none" }], {
        duration: ANIMATION_MS,
        easing: "cubic-bezier(.3,.1,.2,1)",
      });
    }
    rects.clear();
  }, [positions]);
}

const podsIn = (container: HTMLElement | null) =>
  container?.querySelectorAll<HTMLElement>(".pod") ?? [];
const rectsIn = (container: HTMLElement | null) =>
  new Map(
    [...podsIn(container)].map((element) => [
      element.dataset["key"],
      element.getBoundingClientRect(),
    ]),
  );
