import type { Logger } from "@flotilla/base";
import { encode } from "@flotilla/rpc";
import { FaultsReply } from "@flotilla/rpc/control/faults";
import type { Router, UnaryCall } from "@flotilla/rpc/transport";
import { decodeSetRequest, toMessage } from "./codec.ts";
import type { Faults } from "./state.ts";

export const FAULTS_PATH = "/flotilla.control.v1.Faults";

/** Serves flotilla.control.v1.Faults, by which tests set and clear this member's faults. */
export function serveFaults(router: Router, faults: Faults, log: Logger): void {
  const reply = (call: UnaryCall) =>
    call.reply(
      encode(FaultsReply, {
        faults: toMessage(faults.current),
        hits: Object.fromEntries(faults.hits),
      }),
    );
  router.unary(`${FAULTS_PATH}/GetFaults`, (_request, call) => reply(call));
  router.unary(`${FAULTS_PATH}/SetFaults`, (request, call) => {
    const update = decodeSetRequest(request);
    faults.set(update);
    log.warn("faults are injected", { faults: update });
    reply(call);
  });
  router.unary(`${FAULTS_PATH}/ClearFaults`, (_request, call) => {
    faults.clear();
    log.warn("faults are cleared");
    reply(call);
  });
}
