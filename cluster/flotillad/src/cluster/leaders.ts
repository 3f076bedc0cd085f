import { rmSync } from "node:fs";
import type { Server } from "node:net";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import type { NodeSpec } from "@flotilla/cluster-spec";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { Channel, hotPathDial } from "@flotilla/rpc";
import { MaintenanceService } from "@flotilla/rpc/etcd";
import type { EtcdCredentials } from "../certificates/index.ts";

const TIMEOUT_MS = 800;

/** An etcd member's view of the leadership. */
export interface MemberStatus {
  node: string;
  term: number;
  /** The member's own ID, and its leader's ID. */
  id: string;
  leader: string;
}

/** Returns the leader if it and a quorum of members agree on it in the same term. */
export function quorumLeader(
  statuses: readonly MemberStatus[],
  members: number,
): MemberStatus | undefined {
  return statuses.find(
    ({ id, leader, term }) =>
      id === leader &&
      statuses.filter((status) => status.leader === id && status.term === term).length >
        members / 2,
  );
}

/**
 * Returns the member that claims to be leader in the highest term. A partitioned leader may still
 * claim an older term.
 */
export const claimedLeader = (statuses: readonly MemberStatus[]): MemberStatus | undefined =>
  statuses.filter(({ id, leader }) => id === leader).sort((a, b) => b.term - a.term)[0];

/**
 * Finds the etcd leader by calling Status on each member. It only waits for unresponsive members if
 * the others have no quorum.
 */
export class EtcdLeaderFinder {
  private readonly members: { node: NodeSpec; channel: Channel; server: Server; path: string }[] =
    [];
  private readonly clock: Clock;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  async open(
    nodes: readonly NodeSpec[],
    dir: string,
    forwardSocket: string,
    access: EtcdCredentials,
  ): Promise<void> {
    for (const node of nodes) {
      const path = join(dir, `etcd-${node.name}.sock`);
      const server = forwardServer(forwardSocket, () => `${node.address}:2379`);
      await listenUnix(server, path);
      const channel = new Channel(`unix://${path}`, {
        clock: this.clock,
        dial: hotPathDial,
        tls: { ...access, servername: node.name },
      });
      this.members.push({ node, channel, server, path });
    }
  }

  /** Returns the leader's node and term, such as "cp1_7", or undefined while there is no leader. */
  async find(): Promise<string | undefined> {
    const statuses: MemberStatus[] = [];
    const confirmed = Promise.withResolvers<MemberStatus>();
    const all = this.members.map(async ({ node, channel }) => {
      // Members that fail are ignored. That is expected while faults are injected.
      const reply = await channel
        .call(MaintenanceService.status, {}, { timeoutMs: TIMEOUT_MS })
        .catch(() => undefined);
      if (!reply?.header) return;
      statuses.push({
        node: node.name,
        term: reply.raftTerm,
        id: reply.header.memberId,
        leader: reply.leader,
      });
      const leader = quorumLeader(statuses, this.members.length);
      if (leader) confirmed.resolve(leader);
    });
    const leader = await Promise.race([
      confirmed.promise,
      Promise.all(all).then(() => claimedLeader(statuses)),
    ]);
    return leader && `${leader.node}_${leader.term}`;
  }

  close(): void {
    for (const { channel, server, path } of this.members.splice(0)) {
      channel.close();
      server.close();
      rmSync(path, { force: true });
    }
  }
}
