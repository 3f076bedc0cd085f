import type { Clock, Logger, Random } from "@flotilla/base";
import type { PodNetwork } from "@flotilla/cri";
import type Docker from "dockerode";
import type { HostConfig } from "dockerode";
import type { PullSettings } from "../image-source.ts";
import type { ContainerLists } from "./container-lists.ts";
import type { NodeOnHost } from "./node-paths.ts";

export interface DockerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  network: PodNetwork;
}

export interface DockerConfig {
  rootDir: string;
  node: NodeOnHost;
  /** Labels set on every container. They also identify the containers of this node. */
  labels: Record<string, string>;
  pauseImage: string;
  dockerEndpoint: string;
  /** Whether the daemon belongs to this node, and isn't the user's. */
  dockerInNode: boolean;
  /** The directory of manually registered images. */
  imageDir: string;
  pulls: PullSettings;
  /** The parent cgroup of the process handler's containers. */
  cgroupParent: string;
}

export interface DockerContext extends DockerDeps, DockerConfig {
  docker: Docker;
  /** The directory with the containers' logs, as the daemon sees it. */
  dockerRootDir: string;
  version: string;
  /**
   * The cgroup of this cluster's pods, in Docker's notation. If undefined, the daemon chooses one.
   */
  podsCgroup: string | undefined;
  /** Whether the daemon can limit CPU and memory. */
  enforcesLimits: boolean;
  /** What privileged containers get, if the daemon can't give them everything. */
  privileges: HostConfig | undefined;
  /** Returns the ID of the pause image, which it builds if necessary. */
  getPauseImageId(): Promise<string>;
  lists: ContainerLists;
  readKernelLog(): string[];
}
