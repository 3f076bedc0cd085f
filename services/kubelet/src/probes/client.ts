import type { Runtime } from "../cri/runtime.ts";
import type { ProbeClient } from "./handler.ts";
import { checkHealth } from "./health.ts";
import { httpGet, tcpConnect } from "./network.ts";

/** Reaches containers over this node's network and its runtime. */
export const createProbeClient = (runtime: Pick<Runtime, "execSync">): ProbeClient => ({
  execSync: (id, command, timeoutSeconds) => runtime.execSync(id, command, timeoutSeconds),
  httpGet,
  tcpConnect,
  checkHealth,
});
