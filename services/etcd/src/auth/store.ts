import type { KeyRange } from "@flotilla/mvcc";
import { rpcError } from "../errors.ts";
import { covers, isGrantable, mergePermissions, type RangePermissions } from "./permissions.ts";
import {
  type AuthInfo,
  type Permission,
  ROOT,
  ROOT_PERMISSION,
  type Role,
  type User,
} from "./types.ts";

/** The auth store's contents, as snapshots hold them. */
export interface AuthState {
  readonly enabled: boolean;
  readonly revision: number;
  readonly users: readonly User[];
  readonly roles: readonly Role[];
}

/**
 * Users, roles and their permissions. Only commands (`commands.ts`) change them, so they are the
 * same on every member.
 * Invariants:
 * 1. `revision` grows with every change of users, roles or permissions.
 * 2. While authentication is enabled, the user root exists and has the role root.
 *
 * All methods throw RpcError with etcd's code and message.
 */
export class AuthStore {
  enabled = false;
  revision = 1;
  private readonly users = new Map<string, User>();
  private readonly roles = new Map<string, Role>();
  /** Caches each user's merged permissions. Entries are computed on first use after a change. */
  private readonly permissionCache = new Map<string, RangePermissions>();

  /**
   * Checks that the user may read a range.
   * @throws RpcError: permission denied, user name is empty, or revision of auth store is old
   */
  requireRead(authInfo: AuthInfo, range: KeyRange): void {
    this.require(authInfo, range, "read");
  }

  requireWrite(authInfo: AuthInfo, range: KeyRange): void {
    this.require(authInfo, range, "write");
  }

  requireAdmin(authInfo: AuthInfo): void {
    if (!this.enabled) return;
    this.requireUser(authInfo);
    if (!this.isRoot(authInfo.user)) throw rpcError("permissionDenied");
  }

  /** Requires that the caller is logged in as any user. */
  requireUser(authInfo: AuthInfo): void {
    if (this.enabled && authInfo.user === "") throw rpcError("userEmpty");
  }

  enable(): void {
    if (this.enabled) return;
    const root = this.users.get(ROOT);
    if (!root) throw rpcError("rootUserNotExist");
    if (!root.roles.includes(ROOT)) throw rpcError("rootRoleNotExist");
    this.enabled = true;
  }

  disable(): void {
    if (!this.enabled) return;
    this.enabled = false;
    this.changed();
  }

  user(name: string): User {
    const user = this.users.get(name);
    if (!user) throw rpcError("userNotFound");
    return user;
  }

  findUser(name: string): User | undefined {
    return this.users.get(name);
  }

  userNames(): string[] {
    return [...this.users.keys()].sort();
  }

  addUser(name: string, hash: string, noPassword: boolean): void {
    if (name === "") throw rpcError("userEmpty");
    if (this.users.has(name)) throw rpcError("userExists");
    this.setUser({ name, hash, noPassword, roles: [] });
  }

  deleteUser(name: string): void {
    if (this.enabled && name === ROOT) throw rpcError("invalidAuthMgmt");
    this.user(name);
    this.users.delete(name);
    this.changed();
  }

  changePassword(name: string, hash: string): void {
    this.setUser({ ...this.user(name), hash, noPassword: hash === "" });
  }

  grantRole(name: string, role: string): void {
    const user = this.user(name);
    // The role root may do everything, so it can be granted without having been created.
    if (role !== ROOT) this.role(role);
    if (user.roles.includes(role)) return;
    this.setUser({ ...user, roles: [...user.roles, role].sort() });
  }

  revokeRole(name: string, role: string): void {
    if (this.enabled && name === ROOT && role === ROOT) throw rpcError("invalidAuthMgmt");
    const user = this.user(name);
    if (!user.roles.includes(role)) throw rpcError("roleNotGranted");
    this.setUser({ ...user, roles: user.roles.filter((r) => r !== role) });
  }

  role(name: string): Role {
    const role = this.roles.get(name);
    if (!role) throw rpcError("roleNotFound");
    return name === ROOT ? { name, permissions: [ROOT_PERMISSION] } : role;
  }

  roleNames(): string[] {
    return [...this.roles.keys()].sort();
  }

  addRole(name: string): void {
    if (name === "") throw rpcError("roleEmpty");
    if (this.roles.has(name)) throw rpcError("roleExists");
    this.setRole({ name, permissions: [] });
  }

  deleteRole(name: string): void {
    if (this.enabled && name === ROOT) throw rpcError("invalidAuthMgmt");
    this.role(name);
    this.roles.delete(name);
    for (const user of this.users.values()) {
      if (user.roles.includes(name)) {
        this.users.set(user.name, { ...user, roles: user.roles.filter((r) => r !== name) });
      }
    }
    this.changed();
  }

  /** Grants a permission. It replaces an earlier permission on exactly the same range. */
  grantPermission(name: string, permission: Permission | undefined): void {
    if (!permission) throw rpcError("permissionNotGiven");
    if (!isGrantable(permission)) throw rpcError("invalidAuthMgmt");
    this.role(name);
    const role = this.roles.get(name)!;
    const others = role.permissions.filter((p) => !sameRange(p, permission));
    this.setRole({
      name,
      permissions: [...others, permission].sort((a, b) =>
        a.key < b.key ? -1 : a.key > b.key ? 1 : 0,
      ),
    });
  }

  revokePermission(name: string, range: KeyRange): void {
    this.role(name);
    const role = this.roles.get(name)!;
    const permissions = role.permissions.filter((p) => !sameRange(p, range));
    if (permissions.length === role.permissions.length) throw rpcError("permissionNotGranted");
    this.setRole({ name, permissions });
  }

  export(): AuthState {
    const users = this.userNames().map((name) => this.users.get(name)!);
    const roles = this.roleNames().map((name) => this.roles.get(name)!);
    return { enabled: this.enabled, revision: this.revision, users, roles };
  }

  static from(state: AuthState): AuthStore {
    const store = new AuthStore();
    for (const user of state.users) store.users.set(user.name, user);
    for (const role of state.roles) store.roles.set(role.name, role);
    store.enabled = state.enabled;
    store.revision = state.revision;
    return store;
  }

  private require(authInfo: AuthInfo, range: KeyRange, what: keyof RangePermissions): void {
    if (!this.enabled) return;
    if (authInfo.revision === 0) throw rpcError("userEmpty");
    if (authInfo.revision < this.revision) throw rpcError("authOldRevision");
    if (this.isRoot(authInfo.user)) return;
    if (!covers(this.getPermissions(authInfo.user)[what], range)) {
      throw rpcError("permissionDenied");
    }
  }

  private isRoot(name: string): boolean {
    return this.users.get(name)?.roles.includes(ROOT) ?? false;
  }

  private getPermissions(name: string): RangePermissions {
    let merged = this.permissionCache.get(name);
    if (!merged) {
      const roles = this.users.get(name)?.roles ?? [];
      merged = mergePermissions(roles.flatMap((r) => this.roles.get(r)?.permissions ?? []));
      this.permissionCache.set(name, merged);
    }
    return merged;
  }

  private setUser(user: User): void {
    this.users.set(user.name, user);
    this.changed();
  }

  private setRole(role: Role): void {
    this.roles.set(role.name, role);
    this.changed();
  }

  private changed(): void {
    this.revision++;
    this.permissionCache.clear();
  }
}

const sameRange = (a: KeyRange, b: KeyRange) => a.key === b.key && a.end === b.end;
