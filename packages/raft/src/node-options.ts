import type { Random } from "@flotilla/base";
import type { Entry, HardState, NodeId, SnapshotMeta } from "./message.ts";
import type { Rules } from "./rules.ts";

export interface NodeOptions {
  id: NodeId;
  random: Random;
  /**
   * The snapshot from which this member starts. In a new cluster it contains only the first
   * membership.
   */
  snapshot: SnapshotMeta;
  hardState?: HardState;
  entries?: readonly Entry[];
  electionTicks?: number; // default 10
  heartbeatTicks?: number; // default 1
  maxAppendBytes?: number; // default 1 MiB
  maxInflightMessages?: number; // default 256
  maxInflightBytes?: number; // default 16 MiB
  maxApplyPerReady?: number; // default 4096
  /**
   * A number below 2^20 that differs at each start of this member. By default it is chosen at
   * random.
   */
  boot?: number;
  rules?: Partial<Rules>;
  /**
   * Whether leaders serve reads while they hold a lease (dissertation §6.4.1). All members must
   * have the same setting. `read-lease.ts` lists the conditions.
   */
  leaseReads?: boolean; // default false
}
