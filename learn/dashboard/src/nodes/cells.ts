import type { MemberEntry } from "@flotilla/recording";

export interface Cell {
  index: number;
  state: "missing" | "written" | "committed";
}

/** Returns a member's state for each of the `count` log entries up to `end`, oldest first. */
export function buildCells(
  member: Pick<MemberEntry, "last" | "committed">,
  end: number,
  count: number,
): Cell[] {
  const first = Math.max(1, end - count + 1);
  return Array.from({ length: Math.max(0, end - first + 1) }, (_, at) => {
    const index = first + at;
    return {
      index,
      state: index > member.last ? "missing" : index > member.committed ? "written" : "committed",
    };
  });
}
