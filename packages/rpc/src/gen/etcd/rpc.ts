// Written by tools/gen-rpc.mjs from proto/etcd/rpc.proto. DO NOT EDIT.
import { Permission, UserAddOptions } from "./auth.ts";
import { Event, KeyValue } from "./kv.ts";
import { bidiStream, serverStream, unary } from "../../method.ts";
import { MessageCodec } from "../../protobuf/message.ts";

export const AlarmType = { NONE: 0, NOSPACE: 1, CORRUPT: 2 } as const;
export type AlarmType = (typeof AlarmType)[keyof typeof AlarmType];

export const AlarmRequest_AlarmAction = { GET: 0, ACTIVATE: 1, DEACTIVATE: 2 } as const;
export type AlarmRequest_AlarmAction = (typeof AlarmRequest_AlarmAction)[keyof typeof AlarmRequest_AlarmAction];

export const Compare_CompareResult = { EQUAL: 0, GREATER: 1, LESS: 2, NOT_EQUAL: 3 } as const;
export type Compare_CompareResult = (typeof Compare_CompareResult)[keyof typeof Compare_CompareResult];

export const Compare_CompareTarget = { VERSION: 0, CREATE: 1, MOD: 2, VALUE: 3, LEASE: 4 } as const;
export type Compare_CompareTarget = (typeof Compare_CompareTarget)[keyof typeof Compare_CompareTarget];

export const DowngradeRequest_DowngradeAction = { VALIDATE: 0, ENABLE: 1, CANCEL: 2 } as const;
export type DowngradeRequest_DowngradeAction = (typeof DowngradeRequest_DowngradeAction)[keyof typeof DowngradeRequest_DowngradeAction];

export const RangeRequest_SortOrder = { NONE: 0, ASCEND: 1, DESCEND: 2 } as const;
export type RangeRequest_SortOrder = (typeof RangeRequest_SortOrder)[keyof typeof RangeRequest_SortOrder];

export const RangeRequest_SortTarget = { KEY: 0, VERSION: 1, CREATE: 2, MOD: 3, VALUE: 4 } as const;
export type RangeRequest_SortTarget = (typeof RangeRequest_SortTarget)[keyof typeof RangeRequest_SortTarget];

export const WatchCreateRequest_FilterType = { NOPUT: 0, NODELETE: 1 } as const;
export type WatchCreateRequest_FilterType = (typeof WatchCreateRequest_FilterType)[keyof typeof WatchCreateRequest_FilterType];

export interface AlarmMember {
  memberID: string;
  alarm: AlarmType;
}
export const AlarmMember: MessageCodec<AlarmMember> = /* @__PURE__ */ new MessageCodec("memberID:1 uid, alarm:2 int");

export interface AlarmRequest {
  action: AlarmRequest_AlarmAction;
  memberID: string;
  alarm: AlarmType;
}
export const AlarmRequest: MessageCodec<AlarmRequest> = /* @__PURE__ */ new MessageCodec("action:1 int, memberID:2 uid, alarm:3 int");

export interface AlarmResponse {
  header: ResponseHeader | undefined;
  alarms: AlarmMember[];
}
export const AlarmResponse: MessageCodec<AlarmResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, alarms:2 [AlarmMember]", () => ({ ResponseHeader, AlarmMember }));

export interface AuthDisableRequest {}
export const AuthDisableRequest: MessageCodec<AuthDisableRequest> = /* @__PURE__ */ new MessageCodec("");

export interface AuthDisableResponse {
  header: ResponseHeader | undefined;
}
export const AuthDisableResponse: MessageCodec<AuthDisableResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthEnableRequest {}
export const AuthEnableRequest: MessageCodec<AuthEnableRequest> = /* @__PURE__ */ new MessageCodec("");

export interface AuthEnableResponse {
  header: ResponseHeader | undefined;
}
export const AuthEnableResponse: MessageCodec<AuthEnableResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthRoleAddRequest {
  name: string;
}
export const AuthRoleAddRequest: MessageCodec<AuthRoleAddRequest> = /* @__PURE__ */ new MessageCodec("name:1 string");

export interface AuthRoleAddResponse {
  header: ResponseHeader | undefined;
}
export const AuthRoleAddResponse: MessageCodec<AuthRoleAddResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthRoleDeleteRequest {
  role: string;
}
export const AuthRoleDeleteRequest: MessageCodec<AuthRoleDeleteRequest> = /* @__PURE__ */ new MessageCodec("role:1 string");

export interface AuthRoleDeleteResponse {
  header: ResponseHeader | undefined;
}
export const AuthRoleDeleteResponse: MessageCodec<AuthRoleDeleteResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthRoleGetRequest {
  role: string;
}
export const AuthRoleGetRequest: MessageCodec<AuthRoleGetRequest> = /* @__PURE__ */ new MessageCodec("role:1 string");

export interface AuthRoleGetResponse {
  header: ResponseHeader | undefined;
  perm: Permission[];
}
export const AuthRoleGetResponse: MessageCodec<AuthRoleGetResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, perm:2 [Permission]", () => ({ ResponseHeader, Permission }));

export interface AuthRoleGrantPermissionRequest {
  name: string;
  perm: Permission | undefined;
}
export const AuthRoleGrantPermissionRequest: MessageCodec<AuthRoleGrantPermissionRequest> = /* @__PURE__ */ new MessageCodec("name:1 string, perm:2 Permission", () => ({ Permission }));

export interface AuthRoleGrantPermissionResponse {
  header: ResponseHeader | undefined;
}
export const AuthRoleGrantPermissionResponse: MessageCodec<AuthRoleGrantPermissionResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthRoleListRequest {}
export const AuthRoleListRequest: MessageCodec<AuthRoleListRequest> = /* @__PURE__ */ new MessageCodec("");

export interface AuthRoleListResponse {
  header: ResponseHeader | undefined;
  roles: string[];
}
export const AuthRoleListResponse: MessageCodec<AuthRoleListResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, roles:2 [string]", () => ({ ResponseHeader }));

export interface AuthRoleRevokePermissionRequest {
  role: string;
  key: Buffer;
  rangeEnd: Buffer;
}
export const AuthRoleRevokePermissionRequest: MessageCodec<AuthRoleRevokePermissionRequest> = /* @__PURE__ */ new MessageCodec("role:1 string, key:2 bytes, rangeEnd:3 bytes");

export interface AuthRoleRevokePermissionResponse {
  header: ResponseHeader | undefined;
}
export const AuthRoleRevokePermissionResponse: MessageCodec<AuthRoleRevokePermissionResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthStatusRequest {}
export const AuthStatusRequest: MessageCodec<AuthStatusRequest> = /* @__PURE__ */ new MessageCodec("");

export interface AuthStatusResponse {
  header: ResponseHeader | undefined;
  enabled: boolean;
  authRevision: number;
}
export const AuthStatusResponse: MessageCodec<AuthStatusResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, enabled:2 bool, authRevision:3 uint64", () => ({ ResponseHeader }));

export interface AuthUserAddRequest {
  name: string;
  password: string;
  options: UserAddOptions | undefined;
  hashedPassword: string;
}
export const AuthUserAddRequest: MessageCodec<AuthUserAddRequest> = /* @__PURE__ */ new MessageCodec("name:1 string, password:2 string, options:3 UserAddOptions, hashedPassword:4 string", () => ({ UserAddOptions }));

export interface AuthUserAddResponse {
  header: ResponseHeader | undefined;
}
export const AuthUserAddResponse: MessageCodec<AuthUserAddResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthUserChangePasswordRequest {
  name: string;
  password: string;
  hashedPassword: string;
}
export const AuthUserChangePasswordRequest: MessageCodec<AuthUserChangePasswordRequest> = /* @__PURE__ */ new MessageCodec("name:1 string, password:2 string, hashedPassword:3 string");

export interface AuthUserChangePasswordResponse {
  header: ResponseHeader | undefined;
}
export const AuthUserChangePasswordResponse: MessageCodec<AuthUserChangePasswordResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthUserDeleteRequest {
  name: string;
}
export const AuthUserDeleteRequest: MessageCodec<AuthUserDeleteRequest> = /* @__PURE__ */ new MessageCodec("name:1 string");

export interface AuthUserDeleteResponse {
  header: ResponseHeader | undefined;
}
export const AuthUserDeleteResponse: MessageCodec<AuthUserDeleteResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthUserGetRequest {
  name: string;
}
export const AuthUserGetRequest: MessageCodec<AuthUserGetRequest> = /* @__PURE__ */ new MessageCodec("name:1 string");

export interface AuthUserGetResponse {
  header: ResponseHeader | undefined;
  roles: string[];
}
export const AuthUserGetResponse: MessageCodec<AuthUserGetResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, roles:2 [string]", () => ({ ResponseHeader }));

export interface AuthUserGrantRoleRequest {
  user: string;
  role: string;
}
export const AuthUserGrantRoleRequest: MessageCodec<AuthUserGrantRoleRequest> = /* @__PURE__ */ new MessageCodec("user:1 string, role:2 string");

export interface AuthUserGrantRoleResponse {
  header: ResponseHeader | undefined;
}
export const AuthUserGrantRoleResponse: MessageCodec<AuthUserGrantRoleResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthUserListRequest {}
export const AuthUserListRequest: MessageCodec<AuthUserListRequest> = /* @__PURE__ */ new MessageCodec("");

export interface AuthUserListResponse {
  header: ResponseHeader | undefined;
  users: string[];
}
export const AuthUserListResponse: MessageCodec<AuthUserListResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, users:2 [string]", () => ({ ResponseHeader }));

export interface AuthUserRevokeRoleRequest {
  name: string;
  role: string;
}
export const AuthUserRevokeRoleRequest: MessageCodec<AuthUserRevokeRoleRequest> = /* @__PURE__ */ new MessageCodec("name:1 string, role:2 string");

export interface AuthUserRevokeRoleResponse {
  header: ResponseHeader | undefined;
}
export const AuthUserRevokeRoleResponse: MessageCodec<AuthUserRevokeRoleResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface AuthenticateRequest {
  name: string;
  password: string;
}
export const AuthenticateRequest: MessageCodec<AuthenticateRequest> = /* @__PURE__ */ new MessageCodec("name:1 string, password:2 string");

export interface AuthenticateResponse {
  header: ResponseHeader | undefined;
  token: string;
}
export const AuthenticateResponse: MessageCodec<AuthenticateResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, token:2 string", () => ({ ResponseHeader }));

export interface CompactionRequest {
  revision: number;
  physical: boolean;
}
export const CompactionRequest: MessageCodec<CompactionRequest> = /* @__PURE__ */ new MessageCodec("revision:1 int, physical:2 bool");

export interface CompactionResponse {
  header: ResponseHeader | undefined;
}
export const CompactionResponse: MessageCodec<CompactionResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface Compare {
  result: Compare_CompareResult;
  target: Compare_CompareTarget;
  key: Buffer;
  rangeEnd: Buffer;
  targetUnion:
    | { $case: "version"; value: number }
    | { $case: "createRevision"; value: number }
    | { $case: "modRevision"; value: number }
    | { $case: "value"; value: Buffer }
    | { $case: "lease"; value: string }
    | undefined;
}
export const Compare: MessageCodec<Compare> = /* @__PURE__ */ new MessageCodec("result:1 int, target:2 int, key:3 bytes, targetUnion.version:4 int, targetUnion.createRevision:5 int, targetUnion.modRevision:6 int, targetUnion.value:7 bytes, targetUnion.lease:8 id, rangeEnd:64 bytes");

export interface DefragmentRequest {}
export const DefragmentRequest: MessageCodec<DefragmentRequest> = /* @__PURE__ */ new MessageCodec("");

export interface DefragmentResponse {
  header: ResponseHeader | undefined;
}
export const DefragmentResponse: MessageCodec<DefragmentResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface DeleteRangeRequest {
  key: Buffer;
  rangeEnd: Buffer;
  prevKv: boolean;
}
export const DeleteRangeRequest: MessageCodec<DeleteRangeRequest> = /* @__PURE__ */ new MessageCodec("key:1 bytes, rangeEnd:2 bytes, prevKv:3 bool");

export interface DeleteRangeResponse {
  header: ResponseHeader | undefined;
  deleted: number;
  prevKvs: KeyValue[];
}
export const DeleteRangeResponse: MessageCodec<DeleteRangeResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, deleted:2 int, prevKvs:3 [KeyValue]", () => ({ ResponseHeader, KeyValue }));

export interface DowngradeRequest {
  action: DowngradeRequest_DowngradeAction;
  version: string;
}
export const DowngradeRequest: MessageCodec<DowngradeRequest> = /* @__PURE__ */ new MessageCodec("action:1 int, version:2 string");

export interface DowngradeResponse {
  header: ResponseHeader | undefined;
  version: string;
}
export const DowngradeResponse: MessageCodec<DowngradeResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, version:2 string", () => ({ ResponseHeader }));

export interface HashKVRequest {
  revision: number;
}
export const HashKVRequest: MessageCodec<HashKVRequest> = /* @__PURE__ */ new MessageCodec("revision:1 int");

export interface HashKVResponse {
  header: ResponseHeader | undefined;
  hash: number;
  compactRevision: number;
}
export const HashKVResponse: MessageCodec<HashKVResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, hash:2 int, compactRevision:3 int", () => ({ ResponseHeader }));

export interface HashRequest {}
export const HashRequest: MessageCodec<HashRequest> = /* @__PURE__ */ new MessageCodec("");

export interface HashResponse {
  header: ResponseHeader | undefined;
  hash: number;
}
export const HashResponse: MessageCodec<HashResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, hash:2 int", () => ({ ResponseHeader }));

export interface LeaseCheckpoint {
  ID: string;
  remainingTTL: number;
}
export const LeaseCheckpoint: MessageCodec<LeaseCheckpoint> = /* @__PURE__ */ new MessageCodec("ID:1 id, remainingTTL:2 int");

export interface LeaseCheckpointRequest {
  checkpoints: LeaseCheckpoint[];
}
export const LeaseCheckpointRequest: MessageCodec<LeaseCheckpointRequest> = /* @__PURE__ */ new MessageCodec("checkpoints:1 [LeaseCheckpoint]", () => ({ LeaseCheckpoint }));

export interface LeaseCheckpointResponse {
  header: ResponseHeader | undefined;
}
export const LeaseCheckpointResponse: MessageCodec<LeaseCheckpointResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface LeaseGrantRequest {
  TTL: number;
  ID: string;
}
export const LeaseGrantRequest: MessageCodec<LeaseGrantRequest> = /* @__PURE__ */ new MessageCodec("TTL:1 int, ID:2 id");

export interface LeaseGrantResponse {
  header: ResponseHeader | undefined;
  ID: string;
  TTL: number;
  error: string;
}
export const LeaseGrantResponse: MessageCodec<LeaseGrantResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, ID:2 id, TTL:3 int, error:4 string", () => ({ ResponseHeader }));

export interface LeaseKeepAliveRequest {
  ID: string;
}
export const LeaseKeepAliveRequest: MessageCodec<LeaseKeepAliveRequest> = /* @__PURE__ */ new MessageCodec("ID:1 id");

export interface LeaseKeepAliveResponse {
  header: ResponseHeader | undefined;
  ID: string;
  TTL: number;
}
export const LeaseKeepAliveResponse: MessageCodec<LeaseKeepAliveResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, ID:2 id, TTL:3 int", () => ({ ResponseHeader }));

export interface LeaseLeasesRequest {}
export const LeaseLeasesRequest: MessageCodec<LeaseLeasesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface LeaseLeasesResponse {
  header: ResponseHeader | undefined;
  leases: LeaseStatus[];
}
export const LeaseLeasesResponse: MessageCodec<LeaseLeasesResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, leases:2 [LeaseStatus]", () => ({ ResponseHeader, LeaseStatus }));

export interface LeaseRevokeRequest {
  ID: string;
}
export const LeaseRevokeRequest: MessageCodec<LeaseRevokeRequest> = /* @__PURE__ */ new MessageCodec("ID:1 id");

export interface LeaseRevokeResponse {
  header: ResponseHeader | undefined;
}
export const LeaseRevokeResponse: MessageCodec<LeaseRevokeResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface LeaseStatus {
  ID: string;
}
export const LeaseStatus: MessageCodec<LeaseStatus> = /* @__PURE__ */ new MessageCodec("ID:1 id");

export interface LeaseTimeToLiveRequest {
  ID: string;
  keys: boolean;
}
export const LeaseTimeToLiveRequest: MessageCodec<LeaseTimeToLiveRequest> = /* @__PURE__ */ new MessageCodec("ID:1 id, keys:2 bool");

export interface LeaseTimeToLiveResponse {
  header: ResponseHeader | undefined;
  ID: string;
  TTL: number;
  grantedTTL: number;
  keys: Buffer[];
}
export const LeaseTimeToLiveResponse: MessageCodec<LeaseTimeToLiveResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, ID:2 id, TTL:3 int, grantedTTL:4 int, keys:5 [bytes]", () => ({ ResponseHeader }));

export interface Member {
  ID: string;
  name: string;
  peerURLs: string[];
  clientURLs: string[];
  isLearner: boolean;
}
export const Member: MessageCodec<Member> = /* @__PURE__ */ new MessageCodec("ID:1 uid, name:2 string, peerURLs:3 [string], clientURLs:4 [string], isLearner:5 bool");

export interface MemberAddRequest {
  peerURLs: string[];
  isLearner: boolean;
}
export const MemberAddRequest: MessageCodec<MemberAddRequest> = /* @__PURE__ */ new MessageCodec("peerURLs:1 [string], isLearner:2 bool");

export interface MemberAddResponse {
  header: ResponseHeader | undefined;
  member: Member | undefined;
  members: Member[];
}
export const MemberAddResponse: MessageCodec<MemberAddResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, member:2 Member, members:3 [Member]", () => ({ ResponseHeader, Member }));

export interface MemberListRequest {
  linearizable: boolean;
}
export const MemberListRequest: MessageCodec<MemberListRequest> = /* @__PURE__ */ new MessageCodec("linearizable:1 bool");

export interface MemberListResponse {
  header: ResponseHeader | undefined;
  members: Member[];
}
export const MemberListResponse: MessageCodec<MemberListResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, members:2 [Member]", () => ({ ResponseHeader, Member }));

export interface MemberPromoteRequest {
  ID: string;
}
export const MemberPromoteRequest: MessageCodec<MemberPromoteRequest> = /* @__PURE__ */ new MessageCodec("ID:1 uid");

export interface MemberPromoteResponse {
  header: ResponseHeader | undefined;
  members: Member[];
}
export const MemberPromoteResponse: MessageCodec<MemberPromoteResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, members:2 [Member]", () => ({ ResponseHeader, Member }));

export interface MemberRemoveRequest {
  ID: string;
}
export const MemberRemoveRequest: MessageCodec<MemberRemoveRequest> = /* @__PURE__ */ new MessageCodec("ID:1 uid");

export interface MemberRemoveResponse {
  header: ResponseHeader | undefined;
  members: Member[];
}
export const MemberRemoveResponse: MessageCodec<MemberRemoveResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, members:2 [Member]", () => ({ ResponseHeader, Member }));

export interface MemberUpdateRequest {
  ID: string;
  peerURLs: string[];
}
export const MemberUpdateRequest: MessageCodec<MemberUpdateRequest> = /* @__PURE__ */ new MessageCodec("ID:1 uid, peerURLs:2 [string]");

export interface MemberUpdateResponse {
  header: ResponseHeader | undefined;
  members: Member[];
}
export const MemberUpdateResponse: MessageCodec<MemberUpdateResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, members:2 [Member]", () => ({ ResponseHeader, Member }));

export interface MoveLeaderRequest {
  targetID: string;
}
export const MoveLeaderRequest: MessageCodec<MoveLeaderRequest> = /* @__PURE__ */ new MessageCodec("targetID:1 uid");

export interface MoveLeaderResponse {
  header: ResponseHeader | undefined;
}
export const MoveLeaderResponse: MessageCodec<MoveLeaderResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader", () => ({ ResponseHeader }));

export interface PutRequest {
  key: Buffer;
  value: Buffer;
  lease: string;
  prevKv: boolean;
  ignoreValue: boolean;
  ignoreLease: boolean;
}
export const PutRequest: MessageCodec<PutRequest> = /* @__PURE__ */ new MessageCodec("key:1 bytes, value:2 bytes, lease:3 id, prevKv:4 bool, ignoreValue:5 bool, ignoreLease:6 bool");

export interface PutResponse {
  header: ResponseHeader | undefined;
  prevKv: KeyValue | undefined;
}
export const PutResponse: MessageCodec<PutResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, prevKv:2 KeyValue", () => ({ ResponseHeader, KeyValue }));

export interface RangeRequest {
  key: Buffer;
  rangeEnd: Buffer;
  limit: number;
  revision: number;
  sortOrder: RangeRequest_SortOrder;
  sortTarget: RangeRequest_SortTarget;
  serializable: boolean;
  keysOnly: boolean;
  countOnly: boolean;
  minModRevision: number;
  maxModRevision: number;
  minCreateRevision: number;
  maxCreateRevision: number;
}
export const RangeRequest: MessageCodec<RangeRequest> = /* @__PURE__ */ new MessageCodec("key:1 bytes, rangeEnd:2 bytes, limit:3 int, revision:4 int, sortOrder:5 int, sortTarget:6 int, serializable:7 bool, keysOnly:8 bool, countOnly:9 bool, minModRevision:10 int, maxModRevision:11 int, minCreateRevision:12 int, maxCreateRevision:13 int");

export interface RangeResponse {
  header: ResponseHeader | undefined;
  kvs: KeyValue[];
  more: boolean;
  count: number;
}
export const RangeResponse: MessageCodec<RangeResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, kvs:2 [KeyValue], more:3 bool, count:4 int", () => ({ ResponseHeader, KeyValue }));

export interface RequestOp {
  request:
    | { $case: "requestRange"; value: RangeRequest }
    | { $case: "requestPut"; value: PutRequest }
    | { $case: "requestDeleteRange"; value: DeleteRangeRequest }
    | { $case: "requestTxn"; value: TxnRequest }
    | undefined;
}
export const RequestOp: MessageCodec<RequestOp> = /* @__PURE__ */ new MessageCodec("request.requestRange:1 RangeRequest, request.requestPut:2 PutRequest, request.requestDeleteRange:3 DeleteRangeRequest, request.requestTxn:4 TxnRequest", () => ({ RangeRequest, PutRequest, DeleteRangeRequest, TxnRequest }));

export interface ResponseHeader {
  clusterId: string;
  memberId: string;
  revision: number;
  raftTerm: number;
}
export const ResponseHeader: MessageCodec<ResponseHeader> = /* @__PURE__ */ new MessageCodec("clusterId:1 uid, memberId:2 uid, revision:3 int, raftTerm:4 uint64");

export interface ResponseOp {
  response:
    | { $case: "responseRange"; value: RangeResponse }
    | { $case: "responsePut"; value: PutResponse }
    | { $case: "responseDeleteRange"; value: DeleteRangeResponse }
    | { $case: "responseTxn"; value: TxnResponse }
    | undefined;
}
export const ResponseOp: MessageCodec<ResponseOp> = /* @__PURE__ */ new MessageCodec("response.responseRange:1 RangeResponse, response.responsePut:2 PutResponse, response.responseDeleteRange:3 DeleteRangeResponse, response.responseTxn:4 TxnResponse", () => ({ RangeResponse, PutResponse, DeleteRangeResponse, TxnResponse }));

export interface SnapshotRequest {}
export const SnapshotRequest: MessageCodec<SnapshotRequest> = /* @__PURE__ */ new MessageCodec("");

export interface SnapshotResponse {
  header: ResponseHeader | undefined;
  remainingBytes: number;
  blob: Buffer;
}
export const SnapshotResponse: MessageCodec<SnapshotResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, remainingBytes:2 uint64, blob:3 bytes", () => ({ ResponseHeader }));

export interface StatusRequest {}
export const StatusRequest: MessageCodec<StatusRequest> = /* @__PURE__ */ new MessageCodec("");

export interface StatusResponse {
  header: ResponseHeader | undefined;
  version: string;
  dbSize: number;
  leader: string;
  raftIndex: number;
  raftTerm: number;
  raftAppliedIndex: number;
  errors: string[];
  dbSizeInUse: number;
  isLearner: boolean;
}
export const StatusResponse: MessageCodec<StatusResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, version:2 string, dbSize:3 int, leader:4 uid, raftIndex:5 uint64, raftTerm:6 uint64, raftAppliedIndex:7 uint64, errors:8 [string], dbSizeInUse:9 int, isLearner:10 bool", () => ({ ResponseHeader }));

export interface TxnRequest {
  compare: Compare[];
  success: RequestOp[];
  failure: RequestOp[];
}
export const TxnRequest: MessageCodec<TxnRequest> = /* @__PURE__ */ new MessageCodec("compare:1 [Compare], success:2 [RequestOp], failure:3 [RequestOp]", () => ({ Compare, RequestOp }));

export interface TxnResponse {
  header: ResponseHeader | undefined;
  succeeded: boolean;
  responses: ResponseOp[];
}
export const TxnResponse: MessageCodec<TxnResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, succeeded:2 bool, responses:3 [ResponseOp]", () => ({ ResponseHeader, ResponseOp }));

export interface WatchCancelRequest {
  watchId: number;
}
export const WatchCancelRequest: MessageCodec<WatchCancelRequest> = /* @__PURE__ */ new MessageCodec("watchId:1 int");

export interface WatchCreateRequest {
  key: Buffer;
  rangeEnd: Buffer;
  startRevision: number;
  progressNotify: boolean;
  filters: WatchCreateRequest_FilterType[];
  prevKv: boolean;
  watchId: number;
  fragment: boolean;
}
export const WatchCreateRequest: MessageCodec<WatchCreateRequest> = /* @__PURE__ */ new MessageCodec("key:1 bytes, rangeEnd:2 bytes, startRevision:3 int, progressNotify:4 bool, filters:5 [int], prevKv:6 bool, watchId:7 int, fragment:8 bool");

export interface WatchProgressRequest {}
export const WatchProgressRequest: MessageCodec<WatchProgressRequest> = /* @__PURE__ */ new MessageCodec("");

export interface WatchRequest {
  requestUnion:
    | { $case: "createRequest"; value: WatchCreateRequest }
    | { $case: "cancelRequest"; value: WatchCancelRequest }
    | { $case: "progressRequest"; value: WatchProgressRequest }
    | undefined;
}
export const WatchRequest: MessageCodec<WatchRequest> = /* @__PURE__ */ new MessageCodec("requestUnion.createRequest:1 WatchCreateRequest, requestUnion.cancelRequest:2 WatchCancelRequest, requestUnion.progressRequest:3 WatchProgressRequest", () => ({ WatchCreateRequest, WatchCancelRequest, WatchProgressRequest }));

export interface WatchResponse {
  header: ResponseHeader | undefined;
  watchId: number;
  created: boolean;
  canceled: boolean;
  compactRevision: number;
  cancelReason: string;
  fragment: boolean;
  events: Event[];
}
export const WatchResponse: MessageCodec<WatchResponse> = /* @__PURE__ */ new MessageCodec("header:1 ResponseHeader, watchId:2 int, created:3 bool, canceled:4 bool, compactRevision:5 int, cancelReason:6 string, fragment:7 bool, events:11 [Event]", () => ({ ResponseHeader, Event }));

export const AuthService = {
  authEnable: /* @__PURE__ */ unary("/etcdserverpb.Auth/AuthEnable", AuthEnableRequest, AuthEnableResponse),
  authDisable: /* @__PURE__ */ unary("/etcdserverpb.Auth/AuthDisable", AuthDisableRequest, AuthDisableResponse),
  authStatus: /* @__PURE__ */ unary("/etcdserverpb.Auth/AuthStatus", AuthStatusRequest, AuthStatusResponse),
  authenticate: /* @__PURE__ */ unary("/etcdserverpb.Auth/Authenticate", AuthenticateRequest, AuthenticateResponse),
  userAdd: /* @__PURE__ */ unary("/etcdserverpb.Auth/UserAdd", AuthUserAddRequest, AuthUserAddResponse),
  userGet: /* @__PURE__ */ unary("/etcdserverpb.Auth/UserGet", AuthUserGetRequest, AuthUserGetResponse),
  userList: /* @__PURE__ */ unary("/etcdserverpb.Auth/UserList", AuthUserListRequest, AuthUserListResponse),
  userDelete: /* @__PURE__ */ unary("/etcdserverpb.Auth/UserDelete", AuthUserDeleteRequest, AuthUserDeleteResponse),
  userChangePassword: /* @__PURE__ */ unary("/etcdserverpb.Auth/UserChangePassword", AuthUserChangePasswordRequest, AuthUserChangePasswordResponse),
  userGrantRole: /* @__PURE__ */ unary("/etcdserverpb.Auth/UserGrantRole", AuthUserGrantRoleRequest, AuthUserGrantRoleResponse),
  userRevokeRole: /* @__PURE__ */ unary("/etcdserverpb.Auth/UserRevokeRole", AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse),
  roleAdd: /* @__PURE__ */ unary("/etcdserverpb.Auth/RoleAdd", AuthRoleAddRequest, AuthRoleAddResponse),
  roleGet: /* @__PURE__ */ unary("/etcdserverpb.Auth/RoleGet", AuthRoleGetRequest, AuthRoleGetResponse),
  roleList: /* @__PURE__ */ unary("/etcdserverpb.Auth/RoleList", AuthRoleListRequest, AuthRoleListResponse),
  roleDelete: /* @__PURE__ */ unary("/etcdserverpb.Auth/RoleDelete", AuthRoleDeleteRequest, AuthRoleDeleteResponse),
  roleGrantPermission: /* @__PURE__ */ unary("/etcdserverpb.Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse),
  roleRevokePermission: /* @__PURE__ */ unary("/etcdserverpb.Auth/RoleRevokePermission", AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse),
};

export const ClusterService = {
  memberAdd: /* @__PURE__ */ unary("/etcdserverpb.Cluster/MemberAdd", MemberAddRequest, MemberAddResponse),
  memberRemove: /* @__PURE__ */ unary("/etcdserverpb.Cluster/MemberRemove", MemberRemoveRequest, MemberRemoveResponse),
  memberUpdate: /* @__PURE__ */ unary("/etcdserverpb.Cluster/MemberUpdate", MemberUpdateRequest, MemberUpdateResponse),
  memberList: /* @__PURE__ */ unary("/etcdserverpb.Cluster/MemberList", MemberListRequest, MemberListResponse),
  memberPromote: /* @__PURE__ */ unary("/etcdserverpb.Cluster/MemberPromote", MemberPromoteRequest, MemberPromoteResponse),
};

export const KVService = {
  range: /* @__PURE__ */ unary("/etcdserverpb.KV/Range", RangeRequest, RangeResponse),
  put: /* @__PURE__ */ unary("/etcdserverpb.KV/Put", PutRequest, PutResponse),
  deleteRange: /* @__PURE__ */ unary("/etcdserverpb.KV/DeleteRange", DeleteRangeRequest, DeleteRangeResponse),
  txn: /* @__PURE__ */ unary("/etcdserverpb.KV/Txn", TxnRequest, TxnResponse),
  compact: /* @__PURE__ */ unary("/etcdserverpb.KV/Compact", CompactionRequest, CompactionResponse),
};

export const LeaseService = {
  leaseGrant: /* @__PURE__ */ unary("/etcdserverpb.Lease/LeaseGrant", LeaseGrantRequest, LeaseGrantResponse),
  leaseRevoke: /* @__PURE__ */ unary("/etcdserverpb.Lease/LeaseRevoke", LeaseRevokeRequest, LeaseRevokeResponse),
  leaseKeepAlive: /* @__PURE__ */ bidiStream("/etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveRequest, LeaseKeepAliveResponse),
  leaseTimeToLive: /* @__PURE__ */ unary("/etcdserverpb.Lease/LeaseTimeToLive", LeaseTimeToLiveRequest, LeaseTimeToLiveResponse),
  leaseLeases: /* @__PURE__ */ unary("/etcdserverpb.Lease/LeaseLeases", LeaseLeasesRequest, LeaseLeasesResponse),
};

export const MaintenanceService = {
  alarm: /* @__PURE__ */ unary("/etcdserverpb.Maintenance/Alarm", AlarmRequest, AlarmResponse),
  status: /* @__PURE__ */ unary("/etcdserverpb.Maintenance/Status", StatusRequest, StatusResponse),
  defragment: /* @__PURE__ */ unary("/etcdserverpb.Maintenance/Defragment", DefragmentRequest, DefragmentResponse),
  hash: /* @__PURE__ */ unary("/etcdserverpb.Maintenance/Hash", HashRequest, HashResponse),
  hashKV: /* @__PURE__ */ unary("/etcdserverpb.Maintenance/HashKV", HashKVRequest, HashKVResponse),
  snapshot: /* @__PURE__ */ serverStream("/etcdserverpb.Maintenance/Snapshot", SnapshotRequest, SnapshotResponse),
  moveLeader: /* @__PURE__ */ unary("/etcdserverpb.Maintenance/MoveLeader", MoveLeaderRequest, MoveLeaderResponse),
  downgrade: /* @__PURE__ */ unary("/etcdserverpb.Maintenance/Downgrade", DowngradeRequest, DowngradeResponse),
};

export const WatchService = {
  watch: /* @__PURE__ */ bidiStream("/etcdserverpb.Watch/Watch", WatchRequest, WatchResponse),
};
