import type { MemberEntry } from "@flotilla/recording";
import { useLayoutEffect, useRef } from "preact/hooks";
import { type Cell, cellsOf } from "./cells.ts";

const CELL_WIDTH_PX = 8;
const MOVE_MS = 260;
const CELLS = 34;

/**
 * The last entries of a member's log. All members show the same range, so that one that is behind has a gap at its end. An entry is
 * an outline when it is written, and is filled when it is committed.
 */
export function Tape({ member, end }: { member: MemberEntry; end: number }) {
  const strip = useRef<HTMLSpanElement>(null);
  const before = useRef(end);
  useLayoutEffect(() => {
    const grown = Math.min(end - before.current, CELLS);
    before.current = end;
    if (grown > 0 && !matchMedia("(prefers-reduced-motion: reduce)").matches) {
      strip.current?.animate([{ transform: `translateX(${grown * CELL_WIDTH_PX}px)` }, { transform: "none" }], {
        duration: MOVE_MS,
        easing: "ease-out",
      });
    }
  }, [end]);
  return (
    <span class="tape" aria-hidden="true">
      <span ref={strip}>
        {cellsOf(member, end, CELLS).map(({ index, state }: Cell) => (
          <i key={index} class={state} />
        ))}
      </span>
    </span>
  );
}
