import type { Version } from "@flotilla/mvcc";
import { Code, decode, encode, RpcError } from "@flotilla/rpc";
import * as pb from "@flotilla/rpc/etcd/election";
import type { Router, StreamCall } from "@flotilla/rpc/transport";
import { type ApiContext, buildResponseHeader, reply } from "../context.ts";
import { contenderKey, getPrefix, getRangeEnd, ifCreatedAt } from "./requests.ts";
import { serveCalls } from "./serve.ts";
import { CanceledError, Session, waitForTurn } from "./session.ts";

const noLeader = () => new RpcError(Code.UNKNOWN, "election: no leader");
const notLeader = () => new RpcError(Code.UNKNOWN, "election: not leader");
const leaderMissing = () => new RpcError(Code.UNKNOWN, '"leader" field must be provided');

/**
 * Serves v3electionpb.Election. Candidates queue as for a lock: the first one leads, and the value
 * of its key is what it proclaims.
 */
export function serveElection(router: Router, c: ApiContext): void {
  const method = serveCalls(router, c, "v3electionpb.Election");

  method("Campaign", async (request, call, session) => {
    const { name, lease, value } = decode(pb.CampaignRequest, request);
    const leader = await campaign(session, name, lease, value.toString("latin1"));
    reply(c, call, pb.CampaignResponse, { leader });
  });

  method("Proclaim", async (request, call, session) => {
    const { leader, value } = decode(pb.ProclaimRequest, request);
    if (!leader) throw leaderMissing();
    await proclaim(session, leader, value.toString("latin1"));
    reply(c, call, pb.ProclaimResponse, {});
  });

  method("Leader", async (request, call, session) => {
    const leader = await session.oldest(getPrefix(decode(pb.LeaderRequest, request).name));
    if (!leader) throw noLeader();
    reply(c, call, pb.LeaderResponse, { kv: toWire(leader) });
  });

  method("Resign", async (request, call, session) => {
    const { leader } = decode(pb.ResignRequest, request);
    if (!leader) throw leaderMissing();
    await resign(session, leader);
    reply(c, call, pb.ResignResponse, {});
  });

  router.streaming(
    "/v3electionpb.Election/Observe",
    (call) => {
      let session: Session | undefined;
      call.onClose = () => session?.close();
      call.onMessage = (request) =>
        c.access.run(call, (authInfo) => {
          session = new Session(c, authInfo);
          const prefix = getPrefix(decode(pb.LeaderRequest, request).name);
          observe(session, prefix, call).catch((error) => {
            if (!(error instanceof CanceledError)) call.fail(error);
          });
        });
    },
    "server_stream",
  );
}

/**
 * Returns once this candidate leads.
 * @throws RpcError after withdrawing the candidate
 */
async function campaign(
  session: Session,
  name: Buffer,
  requested: string,
  value: string,
): Promise<pb.LeaderKey> {
  const lease = await session.lease(requested);
  const prefix = getPrefix(name);
  const key = contenderKey(prefix, lease);

  const entered = await session.txn(
    ifCreatedAt(key, 0, { yes: [{ put: key, value, lease }], no: [{ get: key }] }),
  );
  const known =
    entered.responses[0]?.kind === "range" ? entered.responses[0].range.kvs[0] : undefined;
  const leader = {
    name,
    key: Buffer.from(key, "latin1"),
    rev: known?.create ?? entered.revision,
    lease,
  };

  try {
    // A candidate that campaigns again with another value replaces its earlier one.
    if (known && known.value !== value) await proclaim(session, leader, value);
    await waitForTurn(session, prefix, leader.rev);
    return leader;
  } catch (error) {
    // The caller needs the first error. If the key can't be deleted now, it expires with its lease.
    await resign(session, leader).catch(() => {});
    throw error;
  }
}

async function proclaim(
  session: Session,
  { key, rev, lease }: pb.LeaderKey,
  value: string,
): Promise<void> {
  const selfKey = key.toString("latin1");
  const { succeeded } = await session.txn(
    ifCreatedAt(selfKey, rev, { yes: [{ put: selfKey, value, lease }] }),
  );
  if (!succeeded) throw notLeader();
}

async function resign(session: Session, { key, rev }: pb.LeaderKey): Promise<void> {
  const selfKey = key.toString("latin1");
  await session.txn(ifCreatedAt(selfKey, rev, { yes: [{ delete: selfKey }] }));
}

/**
 * Sends the current leader, then everything that it and its successors proclaim, until the call
 * ends.
 */
async function observe(session: Session, prefix: string, call: StreamCall): Promise<void> {
  const send = (kv: Version) =>
    call.send(
      encode(pb.LeaderResponse, { header: buildResponseHeader(session.c), kv: toWire(kv) }),
    );

  const { stateMachine } = session.c.replica;
  call.open();

  for (;;) {
    const leader = await session.oldest(prefix);
    if (!leader) {
      // The next key that is put belongs to the next leader, which the next round of the loop looks
      // up.
      await session.next(
        { key: prefix, end: getRangeEnd(prefix) },
        stateMachine.store.revision + 1,
        "put",
      );
      continue;
    }

    send(leader);
    for (let from = leader.mod + 1; ;) {
      const event = await session.next({ key: leader.key, end: undefined }, from, "any");
      if (event === "compacted" || event.version === 0) break;
      send(event);
      from = event.mod + 1;
    }
  }
}

const toWire = (v: Version) => ({
  key: Buffer.from(v.key, "latin1"),
  createRevision: v.create,
  modRevision: v.mod,
  version: v.version,
  value: Buffer.from(v.value, "latin1"),
  lease: v.lease,
});
