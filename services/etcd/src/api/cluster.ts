import type { MessageFns } from "@flotilla/rpc";
import { decode, encode } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import { ChangeMembersRequest } from "@flotilla/rpc/raft";
import type { Router, UnaryCall } from "@flotilla/rpc/transport";
import { callOnce } from "@flotilla/rpc/transport";
import { rpcError } from "../errors.ts";
import { type Member, memberId } from "../members.ts";
import type { Replica } from "../node/replica.ts";
import type { ConfEntry } from "../node/state-machine.ts";
import { PEER_PATH } from "../peer/peer.ts";
import {
  type ApiContext,
  buildResponseHeader,
  linearizable,
  reply,
  withAuthentication,
} from "./context.ts";

const MAX_LEARNERS = 1;
/** A learner may become a voter once it has this share of the leader's log (90 %, as in etcd). */
const LEARNER_READY_RATIO = 0.9;

type Change = Omit<ConfEntry, "origin" | "sequence">;

/** Serves etcdserverpb.Cluster. */
export function serveCluster(router: Router, c: ApiContext): void {
  const { stateMachine } = c.replica;
  const members = () => [...stateMachine.members.values()].sort((a, b) => a.id - b.id).map(toWire);
  const method = (name: string, run: (request: Buffer, call: UnaryCall) => Promise<void>) =>
    router.unary(`/etcdserverpb.Cluster/${name}`, withAuthentication(c, run));
  /** Defines a method that changes the membership, which only an administrator may do. */
  const change = (name: string, run: (request: Buffer, call: UnaryCall) => Promise<void>) =>
    router.unary(
      `/etcdserverpb.Cluster/${name}`,
      withAuthentication(c, async (request, call, authInfo) => {
        stateMachine.auth.requireAdmin(authInfo);
        await run(request, call);
      }),
    );

  /**
   * Responds with the current members. The header's revision is 0, as in etcd, because membership
   * has no revision.
   */
  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
  const respond = (call: UnaryCall, message: MessageFns<any>, more: object = {}) =>
    reply(c, call, message, { header: buildResponseHeader(c, 0), members: members(), ...more });

  method("MemberList", async (request, call) => {
    if (decode(rpc.MemberListRequest, request).linearizable) await linearizable(c);
    respond(call, rpc.MemberListResponse);
  });

  change("MemberAdd", async (request, call) => {
    const { peerURLs, isLearner } = decode(rpc.MemberAddRequest, request);
    checkUrls(peerURLs);
    await linearizable(c);
    const all = [...stateMachine.members.values()];
    if (all.some((m) => m.peerURLs.some((url) => peerURLs.includes(url)))) {
      throw rpcError("peerUrlExists");
    }
    if (isLearner && all.filter((m) => m.isLearner).length >= MAX_LEARNERS) {
      throw rpcError("tooManyLearners");
    }
    const id = memberId(peerURLs, c.clusterId, String(c.clock.now()));
    const member: Member = { id, name: "", peerURLs, clientURLs: [], isLearner };
    await propose(c, { steps: [{ op: isLearner ? "add-learner" : "add-voter", id }], member });
    respond(call, rpc.MemberAddResponse, { member: toWire(member) });
  });

  change("MemberRemove", async (request, call) => {
    const id = Number(decode(rpc.MemberRemoveRequest, request).ID);
    await linearizable(c);
    mustExist(c.replica, id);
    await propose(c, { steps: [{ op: "remove", id }] });
    respond(call, rpc.MemberRemoveResponse);
  });

  change("MemberPromote", async (request, call) => {
    const id = Number(decode(rpc.MemberPromoteRequest, request).ID);
    await linearizable(c);
    if (!mustExist(c.replica, id).isLearner) throw rpcError("memberNotLearner");
    await propose(c, { steps: [{ op: "add-voter", id }] });
    respond(call, rpc.MemberPromoteResponse);
  });

  change("MemberUpdate", async (request, call) => {
    const { ID, peerURLs } = decode(rpc.MemberUpdateRequest, request);
    checkUrls(peerURLs);
    await linearizable(c);
    const { id } = mustExist(c.replica, Number(ID));
    if (
      [...stateMachine.members.values()].some(
        (m) => m.id !== id && m.peerURLs.some((url) => peerURLs.includes(url)),
      )
    ) {
      throw rpcError("peerUrlExists");
    }
    await new Promise<void>((resolve, reject) => {
      c.replica.propose("publish", Buffer.from(JSON.stringify({ id, peerURLs })), undefined, (r) =>
        r instanceof Error ? reject(r) : resolve(),
      );
    });
    respond(call, rpc.MemberUpdateResponse);
  });
}

/**
 * Forwards the change to the leader. Only the leader may propose it, since it knows whether another
 * change is pending.
 */
async function propose(c: ApiContext, entry: Change): Promise<void> {
  if (c.replica.isLeader) return proposeChange(c.replica, entry);
  const leader = c.peers.connection(c.replica.leaderId);
  if (!leader) throw rpcError("noLeader");
  try {
    await callOnce(
      leader,
      `${PEER_PATH}/ChangeMembers`,
      encode(ChangeMembersRequest, { entry: Buffer.from(JSON.stringify(entry)) }),
    );
  } catch (error) {
    // This member may learn of the leader's removal, and close the connection to it, before the
    // leader's response arrives.
    const [step] = entry.steps;
    if (step?.op !== "remove" || c.replica.stateMachine.members.has(step.id)) throw error;
  }
  // The response lists the members, so it has to wait until this member has applied the change.
  await linearizable(c);
}

/**
 * Validates and proposes a membership change on the leader. Other members forward their clients'
 * changes to it.
 * @throws RpcError if this member isn't the leader, or the change could cause a loss of quorum
 */
export function proposeChange(replica: Replica, entry: Change): Promise<void> {
  if (!replica.isLeader) throw rpcError("notLeader");
  const [step] = entry.steps;
  if (
    step?.op === "add-voter" &&
    replica.stateMachine.members.get(step.id)?.isLearner &&
    !isCaughtUp(replica, step.id)
  ) {
    throw rpcError("learnerNotReady");
  }
  const isNew = step !== undefined && !replica.stateMachine.members.has(step.id);
  if (isNew && step.op !== "remove") checkCanAdd(replica, step.op === "add-voter");
  if (step?.op === "remove" && replica.node.conf.voters.includes(step.id)) {
    checkCanRemove(replica, step.id);
  }
  return replica.proposeConf(entry);
}

function isCaughtUp(replica: Replica, id: number): boolean {
  const match = replica.node.progress?.get(id)?.match ?? 0;
  return match >= replica.node.log.lastIndex * LEARNER_READY_RATIO;
}

/** Returns whether the leader has heard from this member lately. */
const isActive = (replica: Replica, id: number) =>
  id === replica.node.status().id || replica.node.progress?.get(id)?.recentlyActive === true;

/** Returns whether the member has ever run: a member publishes its name when it starts. */
const isStarted = (replica: Replica, id: number) =>
  replica.stateMachine.members.get(id)?.name !== "";

/**
 * Checks that a member may be added, as etcd's strict reconfiguration check does. A new voter
 * raises the quorum before it starts, so the started members must form that quorum without it, and
 * all of them must be active.
 * @throws RpcError if too few members are started or active
 */
function checkCanAdd(replica: Replica, voter: boolean): void {
  const { voters } = replica.node.conf;
  const started = voters.filter((id) => isStarted(replica, id)).length;
  // A cluster of one member may always get a second one.
  if (voter && !(started === 1 && voters.length === 1) && started < quorum(voters.length + 1)) {
    throw rpcError("memberNotEnoughStarted");
  }
  if (!voters.every((id) => isActive(replica, id))) throw rpcError("unhealthy");
}

/**
 * Checks that a member can be removed. The remaining voters must have a quorum of started members.
 * Unless the removed member is down, they must also have a quorum of active members.
 * @throws RpcError if too few members would be started or active
 */
function checkCanRemove(replica: Replica, removedId: number): void {
  const left = replica.node.conf.voters.filter((id) => id !== removedId);
  if (left.filter((id) => isStarted(replica, id)).length < quorum(left.length)) {
    throw rpcError("memberNotEnoughStarted");
  }
  if (
    isActive(replica, removedId) &&
    left.filter((id) => isActive(replica, id)).length < quorum(left.length)
  ) {
    throw rpcError("unhealthy");
  }
}

const quorum = (count: number) => (count === 0 ? 0 : Math.floor(count / 2) + 1);

function mustExist(replica: Replica, id: number): Member {
  const member = replica.stateMachine.members.get(id);
  if (!member) throw rpcError("memberNotFound");
  return member;
}

function checkUrls(urls: readonly string[]): void {
  const good = urls.length > 0 && urls.every((url) => /^https?:\/\/[^/]+:\d+$/.test(url));
  if (!good) throw rpcError("memberBadUrls");
}

export const toWire = (m: Member) => ({ ...m, ID: String(m.id) });
