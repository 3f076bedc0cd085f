import type { Handlers } from "@flotilla/rpc";
import type { ControlService } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
import type { Daemon } from "../daemon/index.ts";
import type { LivePage } from "../dashboard/index.ts";
import { addressCalls } from "./address-calls.ts";
import { cloudCalls, clusterCalls } from "./cluster-calls.ts";
import { faultCalls } from "./fault-calls.ts";
import { imageCalls } from "./image-handlers.ts";

/** Implements the gRPC service flotilla.control.v1, which the CLI calls, on top of the daemon. */
export const controlHandlers = (daemon: Daemon, page: Pick<LivePage, "url" | "act" | "break">): Handlers<typeof ControlService> => ({
  ...clusterCalls(daemon),
  ...addressCalls(daemon, page),
  ...faultCalls(daemon, page),
  ...imageCalls(daemon),
  ...cloudCalls(daemon),
});
