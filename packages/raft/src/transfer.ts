import type { Core, LeaderRole } from "./core.ts";
import type { NodeId } from "./message.ts";
import { sendAppend } from "./replication.ts";

/**
 * Transfers the leadership (dissertation §3.10): the target first gets the missing entries, and
 * then the request to campaign at once. Returns false if it isn't a voter or another transfer is in
 * progress.
 */
export function startTransfer(core: Core, role: LeaderRole, to: NodeId): boolean {
  if (to === core.settings.id || !core.conf.voters.includes(to)) return false;
  if (role.transfer) return role.transfer.to === to;
  // The successor may be elected before any timeout, so the lease no longer guarantees that there
  // is only one leader.
  role.lease = undefined;
  role.transfer = { to, waitedTicks: 0, held: [] };
  maybeSendTimeoutNow(core, role, to);
  const progress = role.progress.get(to);
  if (progress && progress.match < core.log.lastIndex) {
    sendAppend(core, to, progress, { evenEmpty: false });
  }
  return true;
}

export function maybeSendTimeoutNow(core: Core, role: LeaderRole, to: number): void {
  if (role.progress.get(to)?.match !== core.log.lastIndex) return;
  core.messages.push({ type: "timeout-now", from: core.settings.id, to, term: core.term });
}
