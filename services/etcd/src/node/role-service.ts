import { encode } from "@flotilla/rpc";
import { MemberService, RoleReply } from "@flotilla/rpc/control/member";
import type { Router } from "@flotilla/rpc/transport";
import type { Replica } from "./replica.ts";

/** Serves flotilla.control.v1.Member. */
export function serveRole(router: Router, replica: Replica): void {
  router.unary(MemberService.getRole.path, (_request, call) => {
    const { machine, node, roles } = replica;
    const { id, role, term, lastIndex, committed } = node.status();
    const reply = encode(RoleReply, {
      id: String(id),
      role,
      learner: machine.members.get(id)?.isLearner,
      term,
      last: lastIndex,
      committed,
      applied: machine.applied,
      revision: machine.store.revision,
      dbBytes: machine.store.bytes,
      changes: roles.changes.map((change) => ({ role: change.role, term: change.term, atMs: change.at_ms })),
    });
    call.reply(reply);
  });
}
