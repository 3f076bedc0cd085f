import type { Clock, Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import type { Channel } from "@flotilla/rpc";
import type { Driver } from "../nodes/index.ts";
import type { FaultAgent } from "./fault-agent.ts";

/** How faults reach their targets. */
export interface FaultPorts {
  clock: Clock;
  random: Random;
  layout: Layout;
  driver: Driver;
  agent: FaultAgent;
  /** Connects to the port on which a member of the store serves its peers and its faults. */
  member: (machine: string) => Promise<Channel>;
  /** Connects to the port on which a member serves its clients. */
  store: (machine: string) => Promise<Channel>;
  /** Connects to a machine's container runtime. */
  runtime: (machine: string) => Pick<Channel, "call">;
}
