import type { Clock, Logger, Random } from "@flotilla/base";
import { type Install, type Layout, usesHostDocker } from "@flotilla/cluster-spec";
import type { Channel } from "@flotilla/rpc";
import type { Docker } from "@flotilla/supervisor";
import type { Cluster } from "../cluster/index.ts";
import type { Driver } from "../nodes/index.ts";
import type { writeMember } from "./etcd.ts";
import type { ImageDeps } from "./images.ts";
import type { SnapshotStore } from "./store.ts";

export interface SnapshotDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  layout: Layout;
  install: Install;
  isRoot: boolean;
  driver: Pick<Driver, "capabilities">;
  store: SnapshotStore;
  connectDocker: (endpoint: string) => Docker;
  /** Returns a shared channel to the client port of a node's etcd member. */
  etcdClient: (node: string) => Promise<Channel>;
  writeMember: typeof writeMember;
}

export const imageDeps = (
  { clock, layout, connectDocker }: SnapshotDeps,
  { spec }: Cluster,
): ImageDeps => ({
  clock,
  layout,
  docker: usesHostDocker(spec) ? connectDocker(spec.dockerEndpoint) : undefined,
});
