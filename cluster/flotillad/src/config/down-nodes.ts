import type { ClusterState } from "./state-file.ts";

export type DownNodes = Pick<ClusterState, "down" | "downByFault">;

/** Who has powered a node off. */
export type DownCause = "user" | "fault";

/**
 * Records that nodes were powered off or on. The latest cause counts, so a node that the user kills
 * during a fault stays off after it.
 */
export function recordDown(
  state: DownNodes,
  names: readonly string[],
  isDown: boolean,
  cause: DownCause = "user",
): void {
  const changed = new Set(names);
  const update = (list: readonly string[], isListed: boolean) => [
    ...list.filter((name) => !changed.has(name)),
    ...(isListed ? changed : []),
  ];
  state.down = update(state.down, isDown);
  state.downByFault = update(state.downByFault ?? [], isDown && cause === "fault");
}

/** Returns the nodes that healing a fault must not start. */
export function findDownByUser({ down, downByFault }: DownNodes): Set<string> {
  const byFault = new Set(downByFault);
  return new Set(down.filter((name) => !byFault.has(name)));
}
