import { type ClusterSpec, type ClusterStatus, listControlPlanes } from "@flotilla/cluster-spec";
import { getDistribution } from "@flotilla/cluster-spec/distribution.ts";
import { type Key, listEntries, type MemberEntry } from "@flotilla/recording";
import { type Channel, Code, RpcError } from "@flotilla/rpc";
import { MemberService, type RoleReply } from "@flotilla/rpc/control/member";
import { MaintenanceService, type StatusResponse } from "@flotilla/rpc/etcd";
import { type Collector, PerTargetRunner, type Sources } from "../collector.ts";
import { RaftTraces } from "../raft-traces.ts";

const TIMEOUT_MS = 1000;
/**
 * The number of consecutive timeouts that a member may have without being shown as unreachable. A
 * member on a busy host may time out once. One whose process has exited is detected immediately.
 */
const MAX_TIMEOUTS = 1;
const ROLES = new Set(["leader", "candidate", "follower"]);

/** Connects to etcd members by node name. */
export interface MemberAccess {
  /** Connects to etcd's API. */
  etcdClient(node: string): Promise<Channel>;
  /**
   * Connects to the more detailed API of Flotilla's etcd. Undefined if it isn't reachable from this
   * process.
   */
  etcdPeer?: (node: string) => Promise<Channel>;
}

interface EtcdCluster {
  spec: Pick<ClusterSpec, "nodes" | "blank" | "upstream">;
  status: ClusterStatus;
}

/**
 * Collects the etcd members, each over its own connection. Members keep a history of their role
 * changes and a Raft trace.
 */
export function members({
  clock,
  live,
  faults,
  unknown,
  sinceMs,
}: Sources & { faults: MemberAccess }): Collector<EtcdCluster> {
  const runner = new PerTargetRunner();
  const traces = new RaftTraces(live, sinceMs);
  const seenMs = new Map<string, number>();
  /** Consecutive timeouts per member. */
  const timeouts = new Map<string, number>();

  /**
   * Polls a member through etcd's standard API. Upstream etcd keeps no history of role changes, so
   * a change is reported when it is observed.
   */
  const pollUpstream = async (node: string) => {
    const key: Key<"member"> = `member/${node}`;
    const channel = await faults.etcdClient(node);
    const entry = entryOfStatus(
      await channel.call(MaintenanceService.status, {}, { timeoutMs: TIMEOUT_MS }),
    );
    const before = live.get(key);
    live.set(key, entry);
    const { role, term } = entry;
    if (before && before.role !== role) {
      live.report({ type: "role-changed", at: clock.now(), member: key, role, term });
    }
  };

  const pollFlotillaMember = async (node: string, { etcdPeer: member }: Required<MemberAccess>) => {
    const key: Key<"member"> = `member/${node}`;
    const channel = await member(node);
    const reply = await channel.call(
      MemberService.getRole,
      { traceAfter: traces.position(node) },
      { timeoutMs: TIMEOUT_MS },
    );
    live.set(key, { ...toMemberEntry(reply), hasTrace: true });
    traces.report(node, reply);
    const newChanges = reply.changes.filter(({ atMs }) => atMs > (seenMs.get(node) ?? sinceMs));
    for (const { role, term, atMs: at } of newChanges) {
      live.report({ type: "role-changed", at, member: key, role, term });
    }
    if (newChanges.length > 0) seenMs.set(node, newChanges.at(-1)!.atMs);
  };

  const pollMember = async (node: string, hasExtensions: boolean) => {
    const key: Key<"member"> = `member/${node}`;
    try {
      await (!hasExtensions || !faults.etcdPeer
        ? pollUpstream(node)
        : pollFlotillaMember(node, faults as Required<MemberAccess>));
      timeouts.delete(node);
    } catch (error) {
      timeouts.set(node, (timeouts.get(node) ?? 0) + 1);
      if (
        error instanceof RpcError &&
        error.code === Code.DEADLINE_EXCEEDED &&
        timeouts.get(node)! <= MAX_TIMEOUTS
      ) {
        return;
      }
      const before = live.get(key);
      if (before) live.set(key, { ...before, role: "unreachable" });
    }
    const all = [...listEntries(live.table, "member")];
    if (all.some(([, { role }]) => role !== "unreachable")) {
      unknown.delete("etcd");
    } else {
      unknown.add("etcd");
    }
  };

  return {
    name: "members",
    watchedMs: 150,
    idleMs: 5000,
    poll({ spec, status }) {
      const nodes = listControlPlanes({ spec, status }).map(({ name }) => name);
      const { etcdExtensions } = getDistribution(spec).capabilities;
      for (const node of nodes) runner.run(node, () => pollMember(node, etcdExtensions));
      for (const [key] of [...listEntries(live.table, "member")]) {
        if (!nodes.includes(key.slice("member/".length))) live.delete(key);
      }
    },
  };
}

function toMemberEntry({
  id,
  role,
  learner,
  term,
  last,
  committed,
  applied,
  revision,
  dbBytes,
}: RoleReply): MemberEntry {
  const known = ROLES.has(role) ? (role as MemberEntry["role"]) : "follower";
  return {
    role: learner ? "learner" : known,
    id: BigInt(id).toString(16),
    term,
    last,
    committed,
    applied,
    revision,
    dbBytes,
  };
}

function entryOfStatus({
  header,
  leader,
  isLearner,
  raftTerm,
  raftIndex,
  raftAppliedIndex,
  dbSize,
}: StatusResponse): MemberEntry {
  const id = header!.memberId;
  const role = isLearner
    ? "learner"
    : leader === id
      ? "leader"
      : leader === "0"
        ? "candidate"
        : "follower";
  const indices = { last: raftIndex, committed: raftIndex, applied: raftAppliedIndex };
  return {
    role,
    id: BigInt(id).toString(16),
    term: raftTerm,
    ...indices,
    revision: header!.revision,
    dbBytes: dbSize,
  };
}
