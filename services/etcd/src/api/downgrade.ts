import { decode } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import type { UnaryCall } from "@flotilla/rpc/transport";
import type { AuthInfo } from "../auth/types.ts";
import { rpcError } from "../errors.ts";
import { CLUSTER_VERSION } from "../version.ts";
import { type ApiContext, linearizable, proposeAsync, reply } from "./context.ts";

const VALIDATE = 0;
const CANCEL = 2;

/**
 * Serves Maintenance.Downgrade, which announces that members of the previous minor version will
 * replace the current ones. As in etcd 3.5, it only records the announcement: the cluster's version
 * changes when the last member has been replaced.
 */
export async function downgrade(
  c: ApiContext,
  request: Buffer,
  call: UnaryCall,
  authInfo: AuthInfo,
): Promise<void> {
  const { stateMachine } = c.replica;
  stateMachine.auth.requireAdmin(authInfo);
  const { action, version } = decode(rpc.DowngradeRequest, request);
  await linearizable(c);
  const announce = (target: string) =>
    proposeAsync(c, authInfo, "downgrade", Buffer.from(JSON.stringify({ target })));
  if ((action as number) === CANCEL) {
    if (stateMachine.downgrade === "") throw rpcError("noInflightDowngrade");
    await announce("");
  } else {
    const target = clusterVersion(version);
    if (target !== oneMinorBelow(CLUSTER_VERSION)) throw rpcError("invalidDowngradeTarget");
    if (stateMachine.downgrade !== "") throw rpcError("downgradeInProcess");
    if ((action as number) !== VALIDATE) await announce(target);
  }
  reply(c, call, rpc.DowngradeResponse, { version: CLUSTER_VERSION });
}

/**
 * Normalizes a version: both "3.4" and "3.4.0" become "3.4.0".
 * @throws RpcError if the text isn't a version
 */
function clusterVersion(text: string): string {
  const [, major, minor] = /^(\d+)\.(\d+)(?:\.\d+)?$/.exec(text) ?? [];
  if (major === undefined) throw rpcError("wrongDowngradeVersion");
  return `${major}.${minor}.0`;
}

function oneMinorBelow(version: string): string {
  const [major, minor] = version.split(".");
  return `${major}.${Number(minor) - 1}.0`;
}
