import { type ClusterSpec, controlPlanesOf } from "@flotilla/cluster-spec";
import { entriesOf, type Key, type MemberEntry } from "@flotilla/recording";
import { type Channel, Code, RpcError } from "@flotilla/rpc";
import { MemberService, type RoleReply } from "@flotilla/rpc/control/member";
import { MaintenanceService, type StatusResponse } from "@flotilla/rpc/etcd";
import { type Collector, PerTargetRunner, type Sources } from "../collector.ts";

const TIMEOUT_MS = 1000;
/** A member on a busy host may time out once. One whose process has exited is detected immediately. */
const TIMEOUTS_MAX = 1;
const ROLES = new Set(["leader", "candidate", "follower"]);

/** Connects to etcd members by node name. */
export interface MemberAccess {
  /** Connects to etcd's API. */
  etcdClient(machine: string): Promise<Channel>;
  /** Connects to the more detailed API of our own members. Undefined if it isn't reachable from here. */
  etcdPeer?: (machine: string) => Promise<Channel>;
}

interface EtcdCluster {
  spec: Pick<ClusterSpec, "machines" | "etcd">;
}

/** Collects the etcd members, each over its own connection. Members keep a history of their role changes. */
export function members({ clock, live, faults, unknown, since_ms }: Sources & { faults: MemberAccess }): Collector<EtcdCluster> {
  const runner = new PerTargetRunner();
  const seen_ms = new Map<string, number>();
  /** Consecutive timeouts per member. */
  const timeouts = new Map<string, number>();

  /** Upstream etcd keeps no history of role changes, so a change is reported when it is observed. */
  const pollUpstream = async (machine: string) => {
    const key: Key<"member"> = `member/${machine}`;
    const channel = await faults.etcdClient(machine);
    const entry = entryOfStatus(await channel.call(MaintenanceService.status, {}, { timeout_ms: TIMEOUT_MS }));
    const before = live.get(key);
    live.set(key, entry);
    const { role, term } = entry;
    if (before && before.role !== role) live.report({ type: "role-changed", at: clock.now(), member: key, role, term });
  };

  const pollFlotillaMember = async (machine: string, { etcdPeer: member }: Required<MemberAccess>) => {
    const key: Key<"member"> = `member/${machine}`;
    const channel = await member(machine);
    const reply = await channel.call(MemberService.getRole, {}, { timeout_ms: TIMEOUT_MS });
    live.set(key, entryOf(reply));
    const fresh = reply.changes.filter(({ atMs }) => atMs > (seen_ms.get(machine) ?? since_ms));
    for (const { role, term, atMs: at } of fresh) live.report({ type: "role-changed", at, member: key, role, term });
    if (fresh.length > 0) seen_ms.set(machine, fresh.at(-1)!.atMs);
  };

  const pollMember = async (machine: string, isUpstream: boolean) => {
    const key: Key<"member"> = `member/${machine}`;
    try {
      await (isUpstream || !faults.etcdPeer ? pollUpstream(machine) : pollFlotillaMember(machine, faults as Required<MemberAccess>));
      timeouts.delete(machine);
    } catch (error) {
      timeouts.set(machine, (timeouts.get(machine) ?? 0) + 1);
      if (error instanceof RpcError && error.code === Code.DEADLINE_EXCEEDED && timeouts.get(machine)! <= TIMEOUTS_MAX) return;
      const before = live.get(key);
      if (before) live.set(key, { ...before, role: "unreachable" });
    }
    const all = [...entriesOf(live.table, "member")];
    if (all.some(([, { role }]) => role !== "unreachable")) unknown.delete("store");
    else unknown.add("store");
  };

  return {
    name: "members",
    watched_ms: 150,
    idle_ms: 5000,
    poll({ spec }) {
      const machines = controlPlanesOf(spec).map(({ name }) => name);
      for (const machine of machines) runner.run(machine, () => pollMember(machine, spec.etcd !== undefined));
      for (const [key] of [...entriesOf(live.table, "member")]) if (!machines.includes(key.slice("member/".length))) live.delete(key);
    },
  };
}

function entryOf({ id, role, learner, term, last, committed, applied, revision, dbBytes }: RoleReply): MemberEntry {
  const known = ROLES.has(role) ? (role as MemberEntry["role"]) : "follower";
  return { role: learner ? "learner" : known, id: BigInt(id).toString(16), term, last, committed, applied, revision, dbBytes };
}

function entryOfStatus({ header, leader, isLearner, raftTerm, raftIndex, raftAppliedIndex, dbSize }: StatusResponse): MemberEntry {
  const id = header!.memberId;
  const role = isLearner ? "learner" : leader === id ? "leader" : leader === "0" ? "candidate" : "follower";
  const indices = { last: raftIndex, committed: raftIndex, applied: raftAppliedIndex };
  return { role, id: BigInt(id).toString(16), term: raftTerm, ...indices, revision: header!.revision, dbBytes: dbSize };
}
