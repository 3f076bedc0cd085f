// Written by tools/gen-rpc.mjs from proto/flotilla/control/v1/member.proto. DO NOT EDIT.
import { unary } from "../../../../method.ts";
import { MessageCodec } from "../../../../protobuf/message.ts";

export interface GetRoleRequest {}
export const GetRoleRequest: MessageCodec<GetRoleRequest> = /* @__PURE__ */ new MessageCodec("");

export interface RoleReply {
  id: string;
  role: string;
  learner: boolean;
  term: number;
  last: number;
  committed: number;
  applied: number;
  revision: number;
  dbBytes: number;
  changes: RoleChange[];
}
export const RoleReply: MessageCodec<RoleReply> = /* @__PURE__ */ new MessageCodec("id:1 uid, role:2 string, learner:3 bool, term:4 int, last:5 int, committed:6 int, applied:7 int, revision:8 int, dbBytes:9 int, changes:10 [RoleChange]", () => ({ RoleChange }));

export interface RoleChange {
  role: string;
  term: number;
  atMs: number;
}
export const RoleChange: MessageCodec<RoleChange> = /* @__PURE__ */ new MessageCodec("role:1 string, term:2 int, atMs:3 int");

export const MemberService = {
  getRole: /* @__PURE__ */ unary("/flotilla.control.v1.Member/GetRole", GetRoleRequest, RoleReply),
};
