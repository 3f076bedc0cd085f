import type { JsonMethod } from "./messages.ts";

/**
 * Maps each path below /v3 to its method, as etcd 3.5 does. Every call is a POST with the request
 * in its body.
 */
const ROUTES: Record<string, string> = {
  "kv/range": "/etcdserverpb.KV/Range",
  "kv/put": "/etcdserverpb.KV/Put",
  "kv/deleterange": "/etcdserverpb.KV/DeleteRange",
  "kv/txn": "/etcdserverpb.KV/Txn",
  "kv/compaction": "/etcdserverpb.KV/Compact",
  watch: "/etcdserverpb.Watch/Watch",
  "lease/grant": "/etcdserverpb.Lease/LeaseGrant",
  "lease/revoke": "/etcdserverpb.Lease/LeaseRevoke",
  "kv/lease/revoke": "/etcdserverpb.Lease/LeaseRevoke",
  "lease/keepalive": "/etcdserverpb.Lease/LeaseKeepAlive",
  "lease/timetolive": "/etcdserverpb.Lease/LeaseTimeToLive",
  "kv/lease/timetolive": "/etcdserverpb.Lease/LeaseTimeToLive",
  "lease/leases": "/etcdserverpb.Lease/LeaseLeases",
  "kv/lease/leases": "/etcdserverpb.Lease/LeaseLeases",
  "cluster/member/add": "/etcdserverpb.Cluster/MemberAdd",
  "cluster/member/remove": "/etcdserverpb.Cluster/MemberRemove",
  "cluster/member/update": "/etcdserverpb.Cluster/MemberUpdate",
  "cluster/member/list": "/etcdserverpb.Cluster/MemberList",
  "cluster/member/promote": "/etcdserverpb.Cluster/MemberPromote",
  "maintenance/alarm": "/etcdserverpb.Maintenance/Alarm",
  "maintenance/status": "/etcdserverpb.Maintenance/Status",
  "maintenance/defragment": "/etcdserverpb.Maintenance/Defragment",
  "maintenance/hash": "/etcdserverpb.Maintenance/Hash",
  "maintenance/snapshot": "/etcdserverpb.Maintenance/Snapshot",
  "maintenance/transfer-leadership": "/etcdserverpb.Maintenance/MoveLeader",
  "maintenance/downgrade": "/etcdserverpb.Maintenance/Downgrade",
  "auth/enable": "/etcdserverpb.Auth/AuthEnable",
  "auth/disable": "/etcdserverpb.Auth/AuthDisable",
  "auth/status": "/etcdserverpb.Auth/AuthStatus",
  "auth/authenticate": "/etcdserverpb.Auth/Authenticate",
  "auth/user/add": "/etcdserverpb.Auth/UserAdd",
  "auth/user/get": "/etcdserverpb.Auth/UserGet",
  "auth/user/list": "/etcdserverpb.Auth/UserList",
  "auth/user/delete": "/etcdserverpb.Auth/UserDelete",
  "auth/user/changepw": "/etcdserverpb.Auth/UserChangePassword",
  "auth/user/grant": "/etcdserverpb.Auth/UserGrantRole",
  "auth/user/revoke": "/etcdserverpb.Auth/UserRevokeRole",
  "auth/role/add": "/etcdserverpb.Auth/RoleAdd",
  "auth/role/get": "/etcdserverpb.Auth/RoleGet",
  "auth/role/list": "/etcdserverpb.Auth/RoleList",
  "auth/role/delete": "/etcdserverpb.Auth/RoleDelete",
  "auth/role/grant": "/etcdserverpb.Auth/RoleGrantPermission",
  "auth/role/revoke": "/etcdserverpb.Auth/RoleRevokePermission",
  "lock/lock": "/v3lockpb.Lock/Lock",
  "lock/unlock": "/v3lockpb.Lock/Unlock",
  "election/campaign": "/v3electionpb.Election/Campaign",
  "election/proclaim": "/v3electionpb.Election/Proclaim",
  "election/leader": "/v3electionpb.Election/Leader",
  "election/observe": "/v3electionpb.Election/Observe",
  "election/resign": "/v3electionpb.Election/Resign",
};

const VERSIONS = /^\/(?:v3|v3beta)\/(.*)$/;
const methodCache = new Map<string, JsonMethod>();

/** Returns whether the path belongs to the gateway, even if there is no method behind it. */
export const isGatewayPath = (path: string): boolean => VERSIONS.test(path);

/** Returns the method for a path such as "/v3/kv/range", or undefined if there is none. */
export async function methodAt(path: string): Promise<JsonMethod | undefined> {
  const route = VERSIONS.exec(path)?.[1] ?? "";
  if (!Object.hasOwn(ROUTES, route)) return undefined;
  const found = methodCache.get(route);
  if (found) return found;
  // This module is loaded at the first JSON request, because most members never get one.
  const { jsonMethod } = await import("./messages.ts");
  const method = jsonMethod(ROUTES[route]!);
  methodCache.set(route, method);
  return method;
}
