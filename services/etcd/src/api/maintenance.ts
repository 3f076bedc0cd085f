import { waitFor } from "@flotilla/base";
import { hashKv } from "@flotilla/mvcc";
import { decode } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import type { Router, UnaryCall } from "@flotilla/rpc/transport";
import type { AuthInfo } from "../auth/types.ts";
import { rpcError, toRpcError } from "../errors.ts";
import { ALARM_NAMES } from "../node/state-machine.ts";
import { SERVER_VERSION } from "../version.ts";
import { type ApiContext, reply, withAuthentication } from "./context.ts";
import { downgrade } from "./downgrade.ts";
import { serveSnapshot } from "./snapshot.ts";

const TRANSFER_POLL_MS = 5;
const TRANSFER_TIMEOUT_MS = 3000;

/** Serves etcdserverpb.Maintenance. */
export function serveMaintenance(router: Router, c: ApiContext): void {
  const { replica } = c;
  const { stateMachine } = replica;
  const method = (
    name: string,
    run: (request: Buffer, call: UnaryCall, authInfo: AuthInfo) => Promise<void>,
  ) => router.unary(`/etcdserverpb.Maintenance/${name}`, withAuthentication(c, run));
  const admin = (name: string, run: (request: Buffer, call: UnaryCall) => Promise<void>) =>
    method(name, async (request, call, authInfo) => {
      stateMachine.auth.requireAdmin(authInfo);
      await run(request, call);
    });

  const alarms = () =>
    [...stateMachine.alarms].flatMap(([id, set]) =>
      [...set].map((alarm) => ({ memberID: String(id), alarm })),
    );

  method("Status", async (_request, call) => {
    const status = replica.node.status();
    const errors = status.leader === 0 ? ["etcdserver: no leader"] : [];
    for (const { memberID, alarm } of alarms()) {
      errors.push(`memberID:${memberID} alarm:${ALARM_NAMES[alarm]} `);
    }
    reply(c, call, rpc.StatusResponse, {
      version: SERVER_VERSION,
      dbSize: stateMachine.store.bytes,
      dbSizeInUse: stateMachine.store.bytes,
      leader: String(status.leader),
      raftIndex: status.committed,
      raftTerm: status.term,
      raftAppliedIndex: stateMachine.applied,
      errors,
      isLearner: stateMachine.members.get(status.id)?.isLearner ?? false,
    });
  });

  method("Alarm", async (request, call, authInfo) => {
    const { action, memberID, alarm } = decode(rpc.AlarmRequest, request);
    if (action === 0) return reply(c, call, rpc.AlarmResponse, { alarms: alarms() });
    stateMachine.auth.requireAdmin(authInfo);
    const targets =
      action === 1
        ? [{ memberID, alarm }]
        : alarms().filter((each) => each.memberID === memberID && each.alarm === alarm);
    for (const target of targets) {
      const entry = { memberId: Number(target.memberID), alarm: target.alarm, on: action === 1 };
      await new Promise<void>((resolve, reject) => {
        replica.propose("alarm", Buffer.from(JSON.stringify(entry)), undefined, (r) =>
          r instanceof Error ? reject(r) : resolve(),
        );
      });
    }
    reply(c, call, rpc.AlarmResponse, { alarms: targets });
  });

  // Defragmenting does nothing, because the MVCC store has no free pages.
  admin("Defragment", async (_request, call) => reply(c, call, rpc.DefragmentResponse, {}));

  admin("Hash", async (_request, call) =>
    reply(c, call, rpc.HashResponse, { hash: hashKv(stateMachine.store, 0) }),
  );

  admin("HashKV", async (request, call) => {
    try {
      const { revision } = decode(rpc.HashKVRequest, request);
      reply(c, call, rpc.HashKVResponse, {
        hash: hashKv(stateMachine.store, revision),
        compactRevision: stateMachine.store.compacted,
      });
    } catch (error) {
      throw toRpcError(error);
    }
  });

  admin("MoveLeader", async (request, call) => {
    if (!replica.isLeader) throw rpcError("notLeader");
    const target = Number(decode(rpc.MoveLeaderRequest, request).targetID);
    if (!replica.node.conf.voters.includes(target)) throw rpcError("badTransferee");
    if (target !== replica.leaderId) {
      if (!replica.node.transferLeader(target)) throw rpcError("badTransferee");
      replica.schedule();
      await waitForTransfer(c, target);
    }
    reply(c, call, rpc.MoveLeaderResponse, {});
  });

  router.unary(
    "/etcdserverpb.Maintenance/Downgrade",
    withAuthentication(c, (request, call, authInfo) => downgrade(c, request, call, authInfo)),
  );
  serveSnapshot(router, c);
}

async function waitForTransfer(c: ApiContext, target: number): Promise<void> {
  const polling = { timeoutMs: TRANSFER_TIMEOUT_MS, intervalMs: TRANSFER_POLL_MS };
  const isLeader = await waitFor(c.clock, polling, () => c.replica.leaderId === target);
  if (!isLeader) throw rpcError("timeoutLeaderFail");
}
