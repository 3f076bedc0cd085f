import type { Clock, Timer } from "@flotilla/base";
import { encode } from "@flotilla/rpc";
import { CompactionRequest } from "@flotilla/rpc/etcd";
import type { Replica } from "./node/replica.ts";
import type { EtcdConfig } from "./options.ts";

const REVISION_CHECK_MS = 5 * 60_000;
const PERIODS = 10;

/**
 * Compacts the MVCC store periodically, on the leader only. There are two modes:
 * - periodic: samples the revision ten times per retention period, and compacts to the sample that
 *   is one period old
 * - revision: keeps the newest `revisions` revisions, and compacts every five minutes
 */
export function autoCompact(
  config: EtcdConfig["compaction"],
  replica: Replica,
  clock: Clock,
): Timer {
  if (!config) return { cancel() {} };
  const compact = (revision: number) => {
    if (!replica.isLeader || revision <= replica.stateMachine.store.compacted) return;
    replica.propose("compact", encode(CompactionRequest, { revision }), undefined, () => {});
  };
  if (config.mode === "revision") {
    return clock.setInterval(
      () => compact(replica.stateMachine.store.revision - config.revisions),
      REVISION_CHECK_MS,
    );
  }
  const samples: number[] = [];
  return clock.setInterval(() => {
    samples.push(replica.stateMachine.store.revision);
    const oldest = samples.length > PERIODS ? samples.shift() : undefined;
    if (oldest !== undefined) compact(oldest);
  }, config.retentionMs / PERIODS);
}
