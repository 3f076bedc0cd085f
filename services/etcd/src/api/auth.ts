import type { KeyRange } from "@flotilla/mvcc";
import type { MessageFns } from "@flotilla/rpc";
import { decode } from "@flotilla/rpc";
import * as pb from "@flotilla/rpc/etcd";
import type { Router, UnaryCall } from "@flotilla/rpc/transport";
import type { AuthCommand } from "../auth/commands.ts";
import { JwtTokens } from "../auth/jwt.ts";
import { tokenPrefix } from "../auth/simple-tokens.ts";
import type { AuthStore } from "../auth/store.ts";
import { type AuthInfo, PERMISSIONS, type Permission, ROOT } from "../auth/types.ts";
import { rpcError } from "../errors.ts";
import {
  type ApiContext,
  linearizable,
  proposeAsync,
  reply,
  withAuthentication,
} from "./context.ts";

// biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
type Response = MessageFns<any>;

/**
 * Serves etcdserverpb.Auth: changes are replicated through the log, and queries are linearizable
 * reads.
 */
export function serveAuth(router: Router, c: ApiContext): void {
  const { stateMachine } = c.replica;
  const { passwords } = c.access.options;
  const method = (
    name: string,
    run: (request: Buffer, call: UnaryCall, authInfo: AuthInfo) => Promise<void>,
  ) => router.unary(`/etcdserverpb.Auth/${name}`, withAuthentication(c, run));

  /**
   * Defines a method that changes something: `buildCommand` turns its request into the command for
   * the log.
   */
  const change = (
    name: string,
    response: Response,
    buildCommand: (request: Buffer) => AuthCommand | Promise<AuthCommand>,
  ) =>
    method(name, async (request, call, authInfo) => {
      await proposeAsync(
        c,
        authInfo,
        "auth",
        Buffer.from(JSON.stringify(await buildCommand(request))),
      );
      reply(c, call, response, {});
    });
  /** Defines a method that only reads. */
  const query = (
    name: string,
    response: Response,
    respond: (request: Buffer, auth: AuthStore, authInfo: AuthInfo) => object,
  ) =>
    method(name, async (request, call, authInfo) => {
      await linearizable(c);
      reply(c, call, response, respond(request, stateMachine.auth, authInfo));
    });
  const asAdmin = (
    name: string,
    response: Response,
    respond: (request: Buffer, auth: AuthStore) => object,
  ) =>
    query(name, response, (request, auth, authInfo) => {
      auth.requireAdmin(authInfo);
      return respond(request, auth);
    });

  change("AuthEnable", pb.AuthEnableResponse, () => ({ op: "enable" }));
  change("AuthDisable", pb.AuthDisableResponse, () => ({ op: "disable" }));
  asAdmin("AuthStatus", pb.AuthStatusResponse, (_request, { enabled, revision }) => ({
    enabled,
    authRevision: revision,
  }));
  router.unary("/etcdserverpb.Auth/Authenticate", (request, call) => {
    authenticate(c, decode(pb.AuthenticateRequest, request)).then(
      (token) => reply(c, call, pb.AuthenticateResponse, { token }),
      (error) => call.fail(error),
    );
  });

  change("UserAdd", pb.AuthUserAddResponse, async (request) => {
    const { name, password, options } = decode(pb.AuthUserAddRequest, request);
    if (name === "") throw rpcError("userEmpty");
    const noPassword = options?.noPassword ?? false;
    return {
      op: "user-add",
      name,
      hash: noPassword ? "" : await passwords.hash(password),
      noPassword,
    };
  });
  change("UserChangePassword", pb.AuthUserChangePasswordResponse, async (request) => {
    const { name, password } = decode(pb.AuthUserChangePasswordRequest, request);
    return {
      op: "user-password",
      name,
      hash: password === "" ? "" : await passwords.hash(password),
    };
  });
  change("UserDelete", pb.AuthUserDeleteResponse, (r) => ({
    op: "user-delete",
    name: decode(pb.AuthUserDeleteRequest, r).name,
  }));
  change("UserGrantRole", pb.AuthUserGrantRoleResponse, (request) => {
    const { user, role } = decode(pb.AuthUserGrantRoleRequest, request);
    return { op: "user-grant", name: user, role };
  });
  change("UserRevokeRole", pb.AuthUserRevokeRoleResponse, (request) => {
    const { name, role } = decode(pb.AuthUserRevokeRoleRequest, request);
    return { op: "user-revoke", name, role };
  });
  query("UserGet", pb.AuthUserGetResponse, (request, auth, authInfo) => {
    const { name } = decode(pb.AuthUserGetRequest, request);
    // Users may get themselves without being an admin.
    if (authInfo.user !== name || name === "") auth.requireAdmin(authInfo);
    return { roles: auth.user(name).roles };
  });
  asAdmin("UserList", pb.AuthUserListResponse, (_request, auth) => ({ users: auth.userNames() }));

  change("RoleAdd", pb.AuthRoleAddResponse, (r) => ({
    op: "role-add",
    role: decode(pb.AuthRoleAddRequest, r).name,
  }));
  change("RoleDelete", pb.AuthRoleDeleteResponse, (r) => ({
    op: "role-delete",
    role: decode(pb.AuthRoleDeleteRequest, r).role,
  }));
  change("RoleGrantPermission", pb.AuthRoleGrantPermissionResponse, (request) => {
    const { name, perm } = decode(pb.AuthRoleGrantPermissionRequest, request);
    return { op: "role-grant", role: name, permission: perm && toPermission(perm) };
  });
  change("RoleRevokePermission", pb.AuthRoleRevokePermissionResponse, (request) => {
    const { role, key, rangeEnd } = decode(pb.AuthRoleRevokePermissionRequest, request);
    return { op: "role-revoke", role, ...toKeyRange(key, rangeEnd) };
  });
  query("RoleGet", pb.AuthRoleGetResponse, (request, auth, authInfo) => {
    const { role } = decode(pb.AuthRoleGetRequest, request);
    // Users may get the roles that they have.
    if (!auth.findUser(authInfo.user)?.roles.includes(role)) auth.requireAdmin(authInfo);
    return { perm: auth.role(role).permissions.map(toWire) };
  });
  asAdmin("RoleList", pb.AuthRoleListResponse, (_request, auth) => ({ roles: auth.roleNames() }));
}

/**
 * Issues a token for a name and a password.
 * @throws RpcError if authentication is off, or the name or the password is wrong
 */
async function authenticate(
  c: ApiContext,
  { name, password }: pb.AuthenticateRequest,
): Promise<string> {
  const { stateMachine } = c.replica;
  const { passwords, tokens } = c.access.options;
  await linearizable(c);

  for (;;) {
    const { auth } = stateMachine;
    if (!auth.enabled) throw rpcError("authNotEnabled");

    const { revision } = auth;
    const user = auth.findUser(name);
    if (user?.noPassword) throw rpcError("noPasswordUser");
    // An unknown name takes as long as a wrong password, so that the time doesn't tell which names
    // exist.
    const hash = user?.hash ?? auth.findUser(ROOT)?.hash ?? "";
    if (!(await passwords.matches(password, hash)) || !user) throw rpcError("authFailed");

    if (tokens instanceof JwtTokens) {
      if (stateMachine.auth.revision === revision) return tokens.issue({ user: name, revision });
      continue;
    }

    const command: AuthCommand = { op: "authenticate", name, prefix: tokenPrefix(c.random) };
    const result = await proposeAsync(
      c,
      { user: "", revision: 0 },
      "auth",
      Buffer.from(JSON.stringify(command)),
    );
    // If the auth store changed during the check, the password may have changed too, so the loop
    // checks it again.
    if (stateMachine.auth.revision === revision && result.kind === "token") return result.token;
  }
}

function toPermission(perm: { permType: number; key: Buffer; rangeEnd: Buffer }): Permission {
  return { kind: PERMISSIONS[perm.permType] ?? "read", ...toKeyRange(perm.key, perm.rangeEnd) };
}

const toKeyRange = (key: Buffer, end: Buffer): KeyRange => ({
  key: key.toString("latin1"),
  end: end.length === 0 ? undefined : end.toString("latin1"),
});

const toWire = ({ kind, key, end }: Permission) => ({
  permType: PERMISSIONS.indexOf(kind),
  key: Buffer.from(key, "latin1"),
  rangeEnd: Buffer.from(end ?? "", "latin1"),
});
