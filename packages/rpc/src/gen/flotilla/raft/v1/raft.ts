// Written by tools/gen-rpc.mjs from proto/flotilla/raft/v1/raft.proto. DO NOT EDIT.
import { bidiStream, clientStream, unary } from "../../../../method.ts";
import { MessageCodec } from "../../../../protobuf/message.ts";

export const MessageType = { MESSAGE_TYPE_UNSPECIFIED: 0, VOTE: 1, PRE_VOTE: 2, VOTE_REPLY: 3, PRE_VOTE_REPLY: 4, APPEND: 5, APPEND_REPLY: 6, HEARTBEAT: 7, HEARTBEAT_REPLY: 8, SNAPSHOT: 9, TIMEOUT_NOW: 10, READ: 11, READ_REPLY: 12, PROPOSE: 13 } as const;
export type MessageType = (typeof MessageType)[keyof typeof MessageType];

export interface Batch {
  messages: Message[];
}
export const Batch: MessageCodec<Batch> = /* @__PURE__ */ new MessageCodec("messages:1 [Message]", () => ({ Message }));

export interface Ack {}
export const Ack: MessageCodec<Ack> = /* @__PURE__ */ new MessageCodec("");

export interface Message {
  type: MessageType;
  from: number;
  to: number;
  term: number;
  index: number;
  logTerm: number;
  commit: number;
  flag: boolean;
  hintIndex: number;
  hintTerm: number;
  read: number;
  entries: Entry[];
  snapshot: Snapshot | undefined;
}
export const Message: MessageCodec<Message> = /* @__PURE__ */ new MessageCodec("type:1 int, from:2 uint64, to:3 uint64, term:4 uint64, index:5 uint64, logTerm:6 uint64, commit:7 uint64, flag:8 bool, hintIndex:9 uint64, hintTerm:10 uint64, read:11 uint64, entries:12 [Entry], snapshot:13 Snapshot", () => ({ Entry, Snapshot }));

export interface Entry {
  index: number;
  term: number;
  conf: boolean;
  data: Buffer;
}
export const Entry: MessageCodec<Entry> = /* @__PURE__ */ new MessageCodec("index:1 uint64, term:2 uint64, conf:3 bool, data:4 bytes");

export interface Snapshot {
  index: number;
  term: number;
  voters: number[];
  outgoing: number[];
  learners: number[];
  learnersNext: number[];
}
export const Snapshot: MessageCodec<Snapshot> = /* @__PURE__ */ new MessageCodec("index:1 uint64, term:2 uint64, voters:3 [uint64], outgoing:4 [uint64], learners:5 [uint64], learnersNext:6 [uint64]");

export interface SnapshotPiece {
  head: Message | undefined;
  data: Buffer;
}
export const SnapshotPiece: MessageCodec<SnapshotPiece> = /* @__PURE__ */ new MessageCodec("head:1 Message, data:2 bytes", () => ({ Message }));

export interface MembersRequest {}
export const MembersRequest: MessageCodec<MembersRequest> = /* @__PURE__ */ new MessageCodec("");

export interface MembersResponse {
  clusterId: number;
  members: PeerMember[];
}
export const MembersResponse: MessageCodec<MembersResponse> = /* @__PURE__ */ new MessageCodec("clusterId:1 uint64, members:2 [PeerMember]", () => ({ PeerMember }));

export interface PeerMember {
  id: number;
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  isLearner: boolean;
}
export const PeerMember: MessageCodec<PeerMember> = /* @__PURE__ */ new MessageCodec("id:1 uint64, name:2 string, peerUrls:3 [string], clientUrls:4 [string], isLearner:5 bool");

export interface LeaseRequest {
  id: string;
}
export const LeaseRequest: MessageCodec<LeaseRequest> = /* @__PURE__ */ new MessageCodec("id:1 id");

export interface LeaseResponse {
  ttl: number;
  grantedTtl: number;
}
export const LeaseResponse: MessageCodec<LeaseResponse> = /* @__PURE__ */ new MessageCodec("ttl:1 int, grantedTtl:2 int");

export interface ChangeMembersRequest {
  entry: Buffer;
}
export const ChangeMembersRequest: MessageCodec<ChangeMembersRequest> = /* @__PURE__ */ new MessageCodec("entry:1 bytes");

export const PeerService = {
  exchange: /* @__PURE__ */ bidiStream("/flotilla.raft.v1.Peer/Exchange", Batch, Ack),
  installSnapshot: /* @__PURE__ */ clientStream("/flotilla.raft.v1.Peer/InstallSnapshot", SnapshotPiece, Ack),
  members: /* @__PURE__ */ unary("/flotilla.raft.v1.Peer/Members", MembersRequest, MembersResponse),
  leaseKeepAlive: /* @__PURE__ */ unary("/flotilla.raft.v1.Peer/LeaseKeepAlive", LeaseRequest, LeaseResponse),
  leaseTimeToLive: /* @__PURE__ */ unary("/flotilla.raft.v1.Peer/LeaseTimeToLive", LeaseRequest, LeaseResponse),
  changeMembers: /* @__PURE__ */ unary("/flotilla.raft.v1.Peer/ChangeMembers", ChangeMembersRequest, Ack),
};
