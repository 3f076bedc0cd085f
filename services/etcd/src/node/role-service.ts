import { decode, encode } from "@flotilla/rpc";
import { GetRoleRequest, MemberService, RoleReply } from "@flotilla/rpc/control/member";
import type { Router } from "@flotilla/rpc/transport";
import type { Replica } from "./replica.ts";

/** Serves flotilla.control.v1.Member. */
export function serveRole(router: Router, replica: Replica): void {
  router.unary(MemberService.getRole.path, (request, call) => {
    const { stateMachine, node, roles } = replica;
    const { id, role, term, lastIndex, committed } = node.status();
    const reply = encode(RoleReply, {
      id: String(id),
      role,
      learner: stateMachine.members.get(id)?.isLearner,
      term,
      last: lastIndex,
      committed,
      applied: stateMachine.applied,
      revision: stateMachine.store.revision,
      dbBytes: stateMachine.store.bytes,
      changes: roles.changes.map((change) => ({
        role: change.role,
        term: change.term,
        atMs: change.atMs,
      })),
      ...replica.traceAfter(decode(GetRoleRequest, request).traceAfter),
    });
    call.reply(reply);
  });
}
