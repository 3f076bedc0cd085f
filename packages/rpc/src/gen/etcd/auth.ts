// Written by tools/gen-rpc.mjs from proto/etcd/auth.proto. DO NOT EDIT.
import { MessageCodec } from "../../protobuf/message.ts";

export const Permission_Type = { READ: 0, WRITE: 1, READWRITE: 2 } as const;
export type Permission_Type = (typeof Permission_Type)[keyof typeof Permission_Type];

export interface Permission {
  permType: Permission_Type;
  key: Buffer;
  rangeEnd: Buffer;
}
export const Permission: MessageCodec<Permission> = /* @__PURE__ */ new MessageCodec("permType:1 int, key:2 bytes, rangeEnd:3 bytes");

export interface Role {
  name: Buffer;
  keyPermission: Permission[];
}
export const Role: MessageCodec<Role> = /* @__PURE__ */ new MessageCodec("name:1 bytes, keyPermission:2 [Permission]", () => ({ Permission }));

export interface User {
  name: Buffer;
  password: Buffer;
  roles: string[];
  options: UserAddOptions | undefined;
}
export const User: MessageCodec<User> = /* @__PURE__ */ new MessageCodec("name:1 bytes, password:2 bytes, roles:3 [string], options:4 UserAddOptions", () => ({ UserAddOptions }));

export interface UserAddOptions {
  noPassword: boolean;
}
export const UserAddOptions: MessageCodec<UserAddOptions> = /* @__PURE__ */ new MessageCodec("noPassword:1 bool");
