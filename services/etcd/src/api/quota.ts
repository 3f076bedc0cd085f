import type { UnaryCall } from "@flotilla/rpc/transport";
import { rpcError } from "../errors.ts";
import { NOSPACE } from "../node/state-machine.ts";
import type { ApiContext } from "./context.ts";

/**
 * Returns whether a write fits the backend quota. If not, the call fails, and the first such call
 * raises the NOSPACE alarm. As in etcd, all members then reject writes until the alarm is disarmed.
 * The call fails only once the alarm is set, so a client that gets the error also sees the alarm.
 * @throws RpcError if the alarm is already set
 */
export function checkQuota(c: ApiContext, call: UnaryCall, requestBytes: number): boolean {
  const { stateMachine } = c.replica;
  if (stateMachine.hasNoSpace) throw rpcError("noSpace");
  if (c.limits.quotaBytes <= 0 || stateMachine.store.bytes + requestBytes <= c.limits.quotaBytes) {
    return true;
  }
  const entry = { memberId: Number(c.memberId), alarm: NOSPACE, on: true };
  c.replica.propose("alarm", Buffer.from(JSON.stringify(entry)), undefined, () =>
    call.fail(rpcError("noSpace")),
  );
  return false;
}
