import type { AgentTask } from "@flotilla/rpc/control/agent";
import type { FaultPorts, RunningFault, StartFault } from "./agent.ts";
import { startClockFault } from "./clock/clock-fault.ts";
import { startDnsFault } from "./dns/dns-fault.ts";
import { startHttpFault } from "./http/http-fault.ts";
import { startLinkFault } from "./link/link-fault.ts";
import { startStoreWatchFault } from "./store-watch/store-watch-fault.ts";
import { startStressFault } from "./stress/stress-fault.ts";

type Kind = NonNullable<AgentTask["kind"]>;
type Faults = { [Name in Kind["$case"]]: StartFault<Extract<Kind, { $case: Name }>["value"]> };

/** All faults that this process can carry out, by the kind of their task. A new one is a folder beside this file and a line here. */
const FAULTS: Faults = {
  link: startLinkFault,
  dns: startDnsFault,
  http: startHttpFault,
  stress: startStressFault,
  etcdWatch: startStoreWatchFault,
  clock: startClockFault,
};

export async function startFault(ports: FaultPorts, { kind }: AgentTask): Promise<RunningFault> {
  if (!kind) throw new Error("the task has no kind");
  const start = FAULTS[kind.$case] as StartFault<Kind["value"]>;
  return start(ports, kind.value);
}
