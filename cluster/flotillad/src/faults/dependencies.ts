import type { Clock, Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import type { Channel } from "@flotilla/rpc";
import type { Driver } from "../nodes/index.ts";
import type { FaultAgent } from "./fault-agent.ts";

/** What faults need to reach their targets. */
export interface FaultDeps {
  clock: Clock;
  random: Random;
  layout: Layout;
  driver: Driver;
  agent: FaultAgent;
  /** Connects to an etcd member's peer port, which also serves the fault API. */
  etcdPeer: (machine: string) => Promise<Channel>;
  /** Connects to an etcd member's client port. */
  etcdClient: (machine: string) => Promise<Channel>;
  /** Connects to a node's container runtime. */
  runtime: (machine: string) => Pick<Channel, "call">;
}
