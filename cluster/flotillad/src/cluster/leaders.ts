import { rmSync } from "node:fs";
import type { Server } from "node:net";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import type { MachineSpec } from "@flotilla/cluster-spec";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { Channel, hotPathDial } from "@flotilla/rpc";
import { MaintenanceService } from "@flotilla/rpc/etcd";
import type { StoreAccess } from "../certificates/index.ts";

const TIMEOUT_MS = 800;

/** What a member of the store says about who leads. */
export interface Vote {
  machine: string;
  term: number;
  /** The member itself, and the one that it follows. */
  id: string;
  leader: string;
}

/** Returns the leader that a majority follows, as soon as the leader and enough others have said so. */
export function certainLeader(votes: readonly Vote[], members: number): Vote | undefined {
  return votes.find(
    ({ id, leader, term }) => id === leader && votes.filter((vote) => vote.leader === id && vote.term === term).length > members / 2,
  );
}

/** Returns the member that believes to lead. One that was cut off may still believe so, and the others have a higher term then. */
export const claimedLeader = (votes: readonly Vote[]): Vote | undefined =>
  votes.filter(({ id, leader }) => id === leader).sort((a, b) => b.term - a.term)[0];

/** Finds the leader of the store by asking each member. It doesn't wait for members that hang, unless the others know no leader. */
export class StoreLeader {
  private readonly members: { machine: MachineSpec; channel: Channel; server: Server; path: string }[] = [];
  private readonly clock: Clock;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  async open(machines: readonly MachineSpec[], folder: string, forwardSocket: string, access: StoreAccess): Promise<void> {
    for (const machine of machines) {
      const path = join(folder, `etcd-${machine.name}.sock`);
      const server = forwardServer(forwardSocket, () => [`${machine.address}:2379`]);
      await listenUnix(server, path);
      const channel = new Channel(`unix://${path}`, { clock: this.clock, dial: hotPathDial, tls: { ...access, servername: machine.name } });
      this.members.push({ machine, channel, server, path });
    }
  }

  /** The leader's machine and term, such as "cp1_7"; undefined while there is no leader. */
  async find(): Promise<string | undefined> {
    const votes: Vote[] = [];
    const certain = Promise.withResolvers<Vote>();
    const all = this.members.map(async ({ machine, channel }) => {
      // A member that fails in any way has no vote. That is normal while faults are injected.
      const reply = await channel.call(MaintenanceService.status, {}, { timeout_ms: TIMEOUT_MS }).catch(() => undefined);
      if (!reply?.header) return;
      votes.push({ machine: machine.name, term: reply.raftTerm, id: reply.header.memberId, leader: reply.leader });
      const leader = certainLeader(votes, this.members.length);
      if (leader) certain.resolve(leader);
    });
    const leader = await Promise.race([certain.promise, Promise.all(all).then(() => claimedLeader(votes))]);
    return leader && `${leader.machine}_${leader.term}`;
  }

  close(): void {
    for (const { channel, server, path } of this.members.splice(0)) {
      channel.close();
      server.close();
      rmSync(path, { force: true });
    }
  }
}
