import type { Clock } from "@flotilla/base";
import { Reader } from "@flotilla/base/protobuf/reader.ts";
import type { Message, NodeId } from "@flotilla/raft";
import type { Headers, Router, Session, StreamCall, UnaryCall } from "@flotilla/rpc/transport";
import { Writer } from "@flotilla/rpc/transport";
import { rpcError } from "../errors.ts";
import type { Member } from "../members.ts";
import { readBatch } from "../peer/codec.ts";
import { PEER_HEADERS, PEER_PATH } from "../peer/peer.ts";
import { type LeaseTimes, leaseTimes, renewLease } from "./lease-times.ts";
import type { Replica } from "./replica.ts";

export interface PeerServicePorts {
  readonly replica: Replica;
  readonly clusterId: string;
  /** Returns the id of the data directory with which a member has taken part so far, or undefined if it isn't known. */
  readonly dataIdOf: (member: NodeId) => string | undefined;
  readonly heardFrom: (member: NodeId, peerURLs: readonly string[]) => void;
  readonly receive: (from: NodeId, messages: readonly Message[]) => void;
  /** Tells whether calls from this member get through. Injected faults may cut it off. */
  readonly hears: (member: NodeId) => boolean;
  readonly receiveSnapshot: (call: StreamCall) => void;
  readonly clock: Clock;
  /** Called with the size of each batch of messages from another member. */
  readonly received?: ((from: NodeId, bytes: number) => void) | undefined;
  readonly changeMembers: (entry: Buffer) => Promise<void>;
}

export interface PeerService {
  /**
   * Ends the streams of removed members with an error that tells them of their removal. Otherwise a removed member that has
   * nothing to send would never hear of it, and would go on answering its clients from old data.
   */
  hangUpOnRemoved(): void;
}

/** Serves flotilla.raft.v1.Peer, the methods for other members. */
export function servePeers(router: Router, ports: PeerServicePorts): PeerService {
  const { replica, clusterId } = ports;
  const checkCluster = (headers: Headers) => {
    if (headers[PEER_HEADERS.cluster] !== clusterId) throw rpcError("clusterIdMismatch");
  };
  // Maps a connection to the member that has opened its Exchange stream.
  const memberOn = new WeakMap<Session, NodeId>();
  /** The open Exchange streams. */
  const exchanges = new Map<StreamCall, NodeId>();
  const checkHeard = ({ session }: { session: Session | undefined }) => {
    const from = session && memberOn.get(session);
    if (from !== undefined && !ports.hears(from)) throw rpcError("timeout");
  };
  router.streaming(`${PEER_PATH}/Exchange`, (call) => {
    checkCluster(call.headers);
    const from: NodeId = Number(call.headers[PEER_HEADERS.member]);
    const refuseRemoved = () => {
      if (replica.machine.removed.has(from)) throw rpcError("memberRemoved");
    };
    refuseRemoved();
    // A member with another data directory has lost its disk, and with it the votes and entries that it had promised to keep
    // (Raft paper, figure 2).
    const known = ports.dataIdOf(from);
    const has = call.headers[PEER_HEADERS.data];
    if (known && has && has !== known) throw rpcError("memberReplaced");
    if (call.session) memberOn.set(call.session, from);
    call.open();
    exchanges.set(call, from);
    call.onClose = () => exchanges.delete(call);
    const urls = call.headers[PEER_HEADERS.urls];
    ports.heardFrom(from, typeof urls === "string" ? urls.split(",") : []);
    call.onMessage = (bytes) => {
      ports.received?.(from, bytes.length);
      // A removed member may not have learned of its removal. Without this error it would keep asking for votes.
      refuseRemoved();
      ports.receive(from, readBatch(bytes));
    };
    call.onEnd = () => call.end();
  });
  router.streaming(`${PEER_PATH}/InstallSnapshot`, (call) => {
    checkCluster(call.headers);
    checkHeard(call);
    ports.receiveSnapshot(call);
  });
  router.unary(`${PEER_PATH}/Members`, (_request, call) => {
    call.reply(encodeMembers(clusterId, [...replica.machine.members.values()]));
  });
  router.unary(`${PEER_PATH}/ChangeMembers`, (request, call) => {
    checkHeard(call);
    const entry = new Reader(request);
    let bytes: Buffer = Buffer.alloc(0);
    for (let tag = entry.tag(); tag !== 0; tag = entry.tag()) {
      if (tag === 0x0a) bytes = Buffer.from(entry.bytes());
      else entry.skip(tag);
    }
    ports.changeMembers(bytes).then(
      () => call.reply(Buffer.alloc(0)),
      (error) => call.fail(error),
    );
  });
  const lease = (answer: typeof leaseTimes) => (request: Buffer, call: UnaryCall) => {
    checkHeard(call);
    const r = new Reader(request);
    let id = "0";
    for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
      if (tag === 0x08) id = r.id();
      else r.skip(tag);
    }
    answer(replica, id, ports.clock).then(
      ({ ttl_s, granted_s }) => call.reply(new Writer().int(0x08, ttl_s).int(0x10, granted_s).finish()),
      (error) => call.fail(error),
    );
  };
  router.unary(`${PEER_PATH}/LeaseKeepAlive`, lease(renewLease));
  router.unary(`${PEER_PATH}/LeaseTimeToLive`, lease(leaseTimes));
  return {
    hangUpOnRemoved() {
      for (const [call, from] of exchanges) if (replica.machine.removed.has(from)) call.fail(rpcError("memberRemoved"));
    },
  };
}

export function decodeLeaseTimes(bytes: Buffer): LeaseTimes {
  const r = new Reader(bytes);
  const times = { ttl_s: 0, granted_s: 0 };
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x08) times.ttl_s = r.int();
    else if (tag === 0x10) times.granted_s = r.int();
    else r.skip(tag);
  }
  return times;
}

export function encodeMembers(clusterId: string, members: readonly Member[]): Buffer {
  const w = new Writer().id(0x08, clusterId);
  for (const m of members) {
    w.message(0x12, () => {
      w.int(0x08, m.id).text(0x12, m.name);
      for (const url of m.peerURLs) w.text(0x1a, url);
      for (const url of m.clientURLs) w.text(0x22, url);
      w.bool(0x28, m.isLearner);
    });
  }
  return w.finish();
}

export function decodeMembers(bytes: Buffer): { clusterId: string; members: Member[] } {
  const r = new Reader(bytes);
  let clusterId = "0";
  const members: Member[] = [];
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x08) clusterId = r.uid();
    else if (tag === 0x12) members.push(decodeMember(r.message()));
    else r.skip(tag);
  }
  return { clusterId, members };
}

function decodeMember(r: Reader): Member {
  const m = { id: 0, name: "", peerURLs: [] as string[], clientURLs: [] as string[], isLearner: false };
  for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
    if (tag === 0x08) m.id = r.int();
    else if (tag === 0x12) m.name = r.text();
    else if (tag === 0x1a) m.peerURLs.push(r.text());
    else if (tag === 0x22) m.clientURLs.push(r.text());
    else if (tag === 0x28) m.isLearner = r.bool();
    else r.skip(tag);
  }
  return m;
}
