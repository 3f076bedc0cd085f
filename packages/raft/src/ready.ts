import type { Entry, HardState, Message, NodeId, SnapshotMeta } from "./message.ts";
import type { ReadState } from "./read-index.ts";

/**
 * Everything that a node wants its caller to do, in this order:
 *
 * 1. Send `messages` immediately.
 * 2. Make `snapshot`, `hardState` and `entries` durable, in the order of the Readys. The entries
 *    replace everything in the log from the first one's index on.
 * 3. When they are durable, send `afterPersist` and call `persisted(token)`. Several Readys may
 *    wait for the disk and share one sync.
 * 4. Install `snapshot`, and then apply `committed`. This may happen at any time, since these
 *    entries are already on this member's disk.
 * 5. Serve each of the `reads` when its index has been applied.
 */
export interface Ready {
  readonly token: number;
  readonly snapshot: SnapshotMeta | undefined;
  readonly hardState: HardState | undefined;
  readonly entries: readonly Entry[];
  /** Whether step 2 needs a sync. If only the commit index has changed, it doesn't. */
  readonly mustSync: boolean;
  readonly messages: readonly Message[];
  readonly afterPersist: readonly Message[];
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadState[];
}

export interface Status {
  readonly id: NodeId;
  readonly role: "follower" | "pre-candidate" | "candidate" | "leader";
  readonly term: number;
  readonly vote: NodeId;
  readonly leader: NodeId;
  readonly committed: number;
  readonly applied: number;
  readonly lastIndex: number;
}
