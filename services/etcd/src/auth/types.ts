import type { Bytes, KeyRange } from "@flotilla/mvcc";

/** The values of authpb.Permission.Type, in their numeric order. */
export const PERMISSIONS = ["read", "write", "readwrite"] as const;
export type PermissionKind = (typeof PERMISSIONS)[number];

/** What a role may do with the keys of a range. The `end` "\0" means all keys from `key` on. */
export interface Permission extends KeyRange {
  readonly kind: PermissionKind;
}

export interface User {
  readonly name: string;
  /** The password's hash (`passwords.ts`), or empty if the user can log in only by certificate. */
  readonly hash: string;
  readonly noPassword: boolean;
  /** Sorted. */
  readonly roles: readonly string[];
}

export interface Role {
  readonly name: string;
  /** The role's permissions, sorted by key. */
  readonly permissions: readonly Permission[];
}

/** The name of the user and of the role that may do everything. */
export const ROOT = "root";

/**
 * The user on whose behalf a call runs, and the auth store revision at which the user was
 * authenticated. If the auth store has changed since, the call is rejected, so that it cannot use
 * revoked permissions.
 */
export interface AuthInfo {
  readonly user: string;
  readonly revision: number;
}

export const ANONYMOUS: AuthInfo = { user: "", revision: 0 };

/** The permission of the root role: to read and write all keys. */
export const ROOT_PERMISSION: Permission = { kind: "readwrite", key: "" as Bytes, end: "\0" };
