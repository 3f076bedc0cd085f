import type { Router } from "@flotilla/rpc/transport";
import { Writer } from "@flotilla/rpc/transport";
import type { Replica } from "./replica.ts";

export const ROLE_PATH = "/flotilla.control.v1.Member/GetRole";

/** Serves flotilla.control.v1.Member. The reply is written by hand, since a member would start more slowly with the generated code. */
export function serveRole(router: Router, replica: Replica): void {
  router.unary(ROLE_PATH, (_request, call) => {
    const { machine, node, roles } = replica;
    const { id, role, term, lastIndex, committed } = node.status();
    const w = new Writer();
    w.id(0x08, String(id))
      .text(0x12, role)
      .bool(0x18, machine.members.get(id)?.isLearner ?? false)
      .int(0x20, term);
    w.int(0x28, lastIndex).int(0x30, committed).int(0x38, machine.applied);
    w.int(0x40, machine.store.revision).int(0x48, machine.store.bytes);
    for (const change of roles.changes)
      w.message(0x52, () => void w.text(0x0a, change.role).int(0x10, change.term).int(0x18, change.at_ms));
    call.reply(w.finish());
  });
}
