import { randomInt } from "@flotilla/base";
import { decode, encode, RpcError } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import { LeaseRequest } from "@flotilla/rpc/raft";
import type { Router, UnaryCall } from "@flotilla/rpc/transport";
import { callOnce } from "@flotilla/rpc/transport";
import type { AuthInfo } from "../auth/types.ts";
import { rpcError } from "../errors.ts";
import { type LeaseTimes, leaseTimes, renewLease } from "../node/lease-times.ts";
import { decodeLeaseTimes } from "../node/peer-service.ts";
import { PEER_PATH } from "../peer/peer.ts";
import {
  type ApiContext,
  buildResponseHeader,
  linearizable,
  propose,
  reply,
  withAuthentication,
} from "./context.ts";

const FORWARD_TRIES = 10;
const FORWARD_WAIT_MS = 100;

/**
 * Serves etcdserverpb.Lease. Grants and revocations go through the log, while only the leader
 * measures the remaining time.
 */
export function serveLease(router: Router, c: ApiContext): void {
  const { replica } = c;
  const { stateMachine } = replica;

  router.unary("/etcdserverpb.Lease/LeaseGrant", (request, call) => {
    const grant = decode(rpc.LeaseGrantRequest, request);
    const ID = grant.ID === "0" ? newLeaseId(c) : grant.ID;
    const payload = encode(rpc.LeaseGrantRequest, { TTL: grant.TTL, ID });
    c.access.run(call, (authInfo) => {
      stateMachine.auth.requireUser(authInfo);
      propose(c, authInfo, "lease-grant", payload, undefined, (result) => {
        if (result instanceof Error) {
          call.fail(result);
        } else if (result.kind === "lease-grant") {
          reply(c, call, rpc.LeaseGrantResponse, { ID: result.id, TTL: result.ttlSeconds });
        }
      });
    });
  });

  const revoke: Parameters<Router["unary"]>[1] = (request, call) => {
    c.access.run(call, (authInfo) =>
      propose(c, authInfo, "lease-revoke", request, undefined, (result) => {
        if (result instanceof Error) {
          call.fail(result);
        } else {
          reply(c, call, rpc.LeaseRevokeResponse, {});
        }
      }),
    );
  };
  router.unary("/etcdserverpb.Lease/LeaseRevoke", revoke);

  router.streaming("/etcdserverpb.Lease/LeaseKeepAlive", (call) => {
    call.open();
    let renewing = 0;
    let ended = false;

    // A client that has half-closed the stream still gets the responses to its last keepalives.
    const endWhenDone = () => {
      if (ended && renewing === 0) call.end();
    };

    call.onMessage = (bytes) => {
      const { ID } = decode(rpc.LeaseKeepAliveRequest, bytes);
      renewing++;
      onLeader(c, "LeaseKeepAlive", ID, renewLease).then(
        ({ ttlSeconds }) => {
          // The response for a lease that no longer exists has a TTL of 0, as in etcd.
          call.send(
            encode(rpc.LeaseKeepAliveResponse, {
              header: buildResponseHeader(c),
              ID,
              TTL: Math.max(0, ttlSeconds),
            }),
          );
          renewing--;
          endWhenDone();
        },
        (error) => call.fail(error),
      );
    };

    call.onEnd = () => {
      ended = true;
      endWhenDone();
    };
  });

  const timeToLive = async (request: Buffer, call: UnaryCall, authInfo: AuthInfo) => {
    const { ID, keys } = decode(rpc.LeaseTimeToLiveRequest, request);
    await linearizable(c);
    // Listing the attached keys requires read permission on them.
    if (keys) c.access.authorizer(authInfo)?.leaseKeys(ID);
    const { ttlSeconds, grantedSeconds } = await onLeader(c, "LeaseTimeToLive", ID, leaseTimes);
    const attached =
      keys && ttlSeconds >= 0 ? [...(stateMachine.lessor.get(ID)?.keys ?? [])].sort() : [];
    reply(c, call, rpc.LeaseTimeToLiveResponse, {
      ID,
      TTL: ttlSeconds,
      grantedTTL: grantedSeconds,
      keys: attached.map((k) => Buffer.from(k, "latin1")),
    });
  };
  router.unary("/etcdserverpb.Lease/LeaseTimeToLive", withAuthentication(c, timeToLive));

  const list = async (_request: Buffer, call: UnaryCall) => {
    await linearizable(c);
    reply(c, call, rpc.LeaseLeasesResponse, {
      leases: [...stateMachine.lessor.all()].map(({ id }) => ({ ID: id })),
    });
  };
  router.unary("/etcdserverpb.Lease/LeaseLeases", withAuthentication(c, list));
}

/**
 * Runs `local` on the leader, otherwise forwards the request to the leader. Retries for about a
 * second if there is no leader.
 * @throws RpcError if no leader responds in that time
 */
async function onLeader(
  c: ApiContext,
  method: string,
  id: string,
  local: typeof leaseTimes,
): Promise<LeaseTimes> {
  for (let n = 0; n < FORWARD_TRIES; n++) {
    const leader = c.peers.connection(c.replica.leaderId);
    try {
      if (c.replica.isLeader) return await local(c.replica, id, c.clock);
      if (leader) {
        return decodeLeaseTimes(
          await callOnce(leader, `${PEER_PATH}/${method}`, encode(LeaseRequest, { id })),
        );
      }
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      // The leader has just changed or stopped: retry.
    }
    await new Promise<void>((resolve) => void c.clock.setTimeout(resolve, FORWARD_WAIT_MS));
  }
  throw rpcError(c.replica.leaderId === 0 ? "noLeader" : "timeout");
}

/** Returns a random id between 1 and 2^52 that no lease has. */
export function newLeaseId(c: ApiContext): string {
  for (;;) {
    const id = String(randomInt(c.random, 2 ** 52) + 1);
    if (!c.replica.stateMachine.lessor.has(id)) return id;
  }
}
