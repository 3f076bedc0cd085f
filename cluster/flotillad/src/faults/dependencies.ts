import type { Clock, Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import type { Channel } from "@flotilla/rpc";
import type { Driver } from "../nodes/index.ts";
import type { FaultAgent } from "./fault-agent.ts";

/** The dependencies of fault injection. */
export interface FaultDeps {
  clock: Clock;
  random: Random;
  layout: Layout;
  driver: Driver;
  agent: FaultAgent;
  /** Connects to an etcd member's peer port, which also serves the fault API. */
  etcdPeer: (node: string) => Promise<Channel>;
  /** Connects to an etcd member's client port. */
  etcdClient: (node: string) => Promise<Channel>;
  /** Connects to a node's container runtime. */
  runtime: (node: string) => Pick<Channel, "call">;
}
