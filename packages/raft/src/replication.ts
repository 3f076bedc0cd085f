import type { Core, LeaderRole } from "./core.ts";
import type { NodeId } from "./message.ts";
import type { Progress } from "./progress.ts";

/**
 * Sends AppendEntries, heartbeats and InstallSnapshot as the leader (paper §5.3, §7, dissertation
 * §10.2.1).
 */

export function broadcast(core: Core, role: LeaderRole): void {
  for (const [to, progress] of role.progress) {
    if (to !== core.settings.id) sendAppend(core, to, progress, { evenEmpty: true });
  }
}

/**
 * Sends as many appends as flow control allows. With `evenEmpty` it sends an empty one if there are
 * no new entries, in order to deliver the commit index.
 */
export function sendAppend(
  core: Core,
  to: NodeId,
  progress: Progress,
  { evenEmpty }: { evenEmpty: boolean },
): void {
  const { log, settings } = core;
  let first = true;
  while (!progress.blocked(settings.flow)) {
    const prevIndex = progress.next - 1;
    const prevTerm = log.termAt(prevIndex);
    if (prevTerm === undefined) return sendSnapshot(core, to, progress);

    const entries =
      progress.next <= log.lastIndex ? log.slice(progress.next, settings.maxAppendBytes) : [];
    if (entries.length === 0 && !(first && evenEmpty)) return;

    core.messages.push({
      type: "append",
      from: settings.id,
      to,
      term: core.term,
      prevIndex,
      prevTerm,
      commit: log.committed,
      entries,
    });

    const last = entries.at(-1);
    if (!last) return;
    progress.sent(last.index, size(entries));
    first = false;
  }
}

/**
 * Sends a snapshot, because the entries that the follower needs have been compacted (paper §7).
 * Inactive followers are skipped.
 */
function sendSnapshot(core: Core, to: NodeId, progress: Progress): void {
  if (!progress.recentlyActive) return;
  const { log } = core;
  const snapshot = { index: log.offset, term: log.offsetTerm, conf: core.conf };
  progress.waitForSnapshot(snapshot.index);
  core.messages.push({ type: "snapshot", from: core.settings.id, to, term: core.term, snapshot });
}

export function sendHeartbeats(core: Core, role: LeaderRole): void {
  // Every heartbeat renews the lease, so each one begins a new round.
  role.lease?.sending(++role.reads.round);
  for (const [to, progress] of role.progress) {
    if (to === core.settings.id) continue;
    // The follower commits up to this index without a check, so it must not exceed what the
    // follower is known to have.
    const commit = Math.min(progress.match, core.log.committed);
    core.messages.push({
      type: "heartbeat",
      from: core.settings.id,
      to,
      term: core.term,
      commit,
      readRound: role.reads.round,
    });
  }
}

function size(entries: readonly { data: Uint8Array }[]): number {
  let bytes = 0;
  for (const e of entries) bytes += e.data.length;
  return bytes;
}
