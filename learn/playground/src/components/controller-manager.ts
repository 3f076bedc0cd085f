import { createControllerManager, defaultConfig } from "@flotilla/controller-manager";
import type { Program } from "../virtual/supervisor.ts";
import { connect, connectAccounts } from "./access.ts";
import { buildElectionConfig, newCandidate } from "./election.ts";
import { type Failover, flagValue } from "./failover.ts";

/**
 * Returns the controller manager with upstream's defaults and separate accounts for its
 * controllers, as kubeadm configures it.
 */
export function controllerManager(
  servers: readonly string[],
  nodeName: string,
  getName = newCandidate(nodeName),
  failover: Failover = "default",
): Program {
  const config = {
    ...defaultConfig,
    nodeMonitorPeriodMs: flagValue(failover, "kube-controller-manager", "node-monitor-period"),
    nodeMonitorGracePeriodMs: flagValue(
      failover,
      "kube-controller-manager",
      "node-monitor-grace-period",
    ),
  };

  return (process) => {
    const { clock, random, log } = process;
    const client = connect(process, { user: "system:kube-controller-manager", servers });
    const readPath = () => Promise.reject(new Error("the cluster has no metrics"));
    const getClient = connectAccounts(process, servers);
    const getAccess = (account: string) => ({ client: getClient(account), readPath });

    const { manager } = createControllerManager(
      { clock, random, log, client, readPath, getAccess },
      config,
    );
    const running = manager.run(
      new AbortController().signal,
      buildElectionConfig("kube-controller-manager", getName(random), failover),
    );
    void running.then(() => process.kill("leaderelection lost"));
  };
}
