// `--force-new-cluster`: the last member of a cluster that has lost its quorum removes the others.

import type { Entry, HardState, NodeId } from "@flotilla/raft";
import type { InitialState } from "./bootstrap.ts";
import type { ConfEntry } from "./node/state-machine.ts";

type Step = ConfEntry["steps"][number];

/**
 * Appends the membership changes that leave this member as the only voter, and marks the whole log
 * as committed. No quorum has agreed to that, so writes that only the others have are lost.
 *
 * etcd first drops the entries after the saved commit index. Our saved index lags behind the real
 * one, so that would lose acknowledged writes. The others had an unknown outcome, and may apply.
 * @throws Error if this member isn't in the cluster according to its own log
 */
export async function forceNewCluster(state: InitialState): Promise<InitialState> {
  const { self, snapshot, wal } = state;
  const roles = getFinalRoles(state);
  if (!roles.has(self)) {
    throw new Error("cannot force a new cluster: the data directory doesn't list this member");
  }

  const steps: Step[] = [
    ...(roles.get(self) === "add-learner" ? [{ op: "add-voter", id: self } as const] : []),
    ...[...roles.keys()].filter((id) => id !== self).map((id) => ({ op: "remove", id }) as const),
  ];
  const last = state.entries.at(-1) ?? snapshot;
  const term = Math.max(last.term, state.hardState?.term ?? 0) + 1;
  const added = steps.map((step, i): Entry => {
    const change: ConfEntry = { steps: [step], origin: 0, sequence: 0 };
    const data = Buffer.from(JSON.stringify(change));
    return { index: last.index + 1 + i, term, kind: "conf", data };
  });
  const hardState: HardState = { term, vote: 0, commit: last.index + added.length };

  await new Promise<void>((resolve) =>
    wal.append({ entries: added, hardState, restored: undefined, sync: true }, resolve),
  );
  return { ...state, entries: [...state.entries, ...added], hardState };
}

/** Returns the members at the end of the log, with the change that gave each its role. */
function getFinalRoles({ stateMachine, entries }: InitialState): Map<NodeId, Step["op"]> {
  const roles = new Map<NodeId, Step["op"]>();
  for (const { id, isLearner } of stateMachine.members.values()) {
    roles.set(id, isLearner ? "add-learner" : "add-voter");
  }

  for (const { data } of entries.filter(({ kind }) => kind === "conf")) {
    const { steps } = JSON.parse(Buffer.from(data).toString()) as ConfEntry;
    for (const { op, id } of steps) {
      if (op === "remove") {
        roles.delete(id);
      } else {
        roles.set(id, op);
      }
    }
  }
  return roles;
}
