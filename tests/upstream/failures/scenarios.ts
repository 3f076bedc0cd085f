import { setTimeout as sleep } from "node:timers/promises";
import type { TestCluster } from "../../support/cluster.ts";

/** The targets of a run. They are found before it, so that finding them takes none of its time. */
export interface Stage {
  cluster: TestCluster;
  /** The nodes of etcd's members. */
  leader: string;
  followers: string[];
  /** The node whose controller manager has the lease. */
  manager: string;
}

/** Causes a failure, and resolves when it is over. */
export type Scenario = (stage: Stage) => Promise<unknown>;

/** Injects faults at the same time. Each is written as for `flotilla chaos inject`. */
const inject =
  (seconds: number, listFaults: (stage: Stage) => string[]): Scenario =>
  async (stage) => {
    const commands = listFaults(stage).map((fault) => `chaos inject ${fault} --for=${seconds}s`);
    await Promise.all(commands.map((command) => stage.cluster.flotilla(command.split(" "))));
    await sleep(seconds * 1000);
  };

async function rollOut({ cluster }: Stage): Promise<void> {
  for (let i = 0; i < 3; i++) {
    await cluster.fastKubectl("rollout", "restart", "deploy/web");
    await cluster.fastKubectl("rollout", "status", "deploy/web", "--timeout=5m");
    await sleep(2000);
  }
}

export const SCENARIOS: Record<string, Scenario> = {
  "etcd-leader-down": inject(10, ({ leader }) => [`down etcd@${leader}`]),
  "etcd-leader-paused": inject(10, ({ leader }) => [`pause etcd@${leader}`]),
  "etcd-follower-down": inject(10, ({ followers }) => [`down etcd@${followers[0]}`]),
  "etcd-leader-partitioned": inject(10, ({ leader, followers }) => [
    `partition ${leader} ${followers.join(" ")}`,
  ]),
  "etcd-no-quorum": inject(20, ({ followers }) => followers.map((node) => `pause etcd@${node}`)),
  "apiserver-down": inject(20, ({ manager }) => [`down kube-apiserver@${manager}`]),
  "rollout-without-prestop": rollOut,
};
