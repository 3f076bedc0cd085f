import type { UnaryCall } from "@flotilla/rpc/transport";
import { rpcError } from "../errors.ts";
import { NOSPACE } from "../node/state-machine.ts";
import type { ApiContext } from "./context.ts";

/**
 * Tells whether the quota has room for a write. If not, the call fails, and the first such call raises the NOSPACE alarm. As in
 * etcd, all members then refuse writes until the alarm is disarmed. That call only fails once the alarm is set, so whoever got the
 * error also finds the alarm.
 * @throws RpcError if the alarm is set already
 */
export function hasRoom(c: ApiContext, call: UnaryCall, request_bytes: number): boolean {
  const { machine } = c.replica;
  if (machine.hasNoSpace) throw rpcError("noSpace");
  if (c.limits.quota_bytes <= 0 || machine.store.bytes + request_bytes <= c.limits.quota_bytes) return true;
  const entry = { memberId: Number(c.memberId), alarm: NOSPACE, on: true };
  c.replica.propose("alarm", Buffer.from(JSON.stringify(entry)), undefined, () => call.fail(rpcError("noSpace")));
  return false;
}
