import type { MemberEntry } from "@flotilla/recording";
import { useLayoutEffect, useRef } from "preact/hooks";
import { buildCells, type Cell } from "./cells.ts";

const CELL_WIDTH_PX = 8;
const MOVE_MS = 260;
const CELLS = 34;

/**
 * Renders the tail of a member's Raft log. All members show the same index range, so a lagging
 * member has a gap at its end. Written entries are outlined, and committed ones are filled.
 */
export function LogEntries({ member, end }: { member: MemberEntry; end: number }) {
  const strip = useRef<HTMLSpanElement>(null);
  const before = useRef(end);

  useLayoutEffect(() => {
    const grown = Math.min(end - before.current, CELLS);
    before.current = end;
    if (grown > 0 && !matchMedia("(prefers-reduced-motion: reduce)").matches) {
      strip.current?.animate(
        [{ transform: `translateX(${grown * CELL_WIDTH_PX}px)` }, { transform: "none" }],
        {
          duration: MOVE_MS,
          easing: "ease-out",
        },
      );
    }
  }, [end]);

  return (
    <span class="log-entries" aria-hidden="true">
      <span ref={strip}>
        {buildCells(member, end, CELLS).map(({ index, state }: Cell) => (
          <i key={index} class={state} />
        ))}
      </span>
    </span>
  );
}
