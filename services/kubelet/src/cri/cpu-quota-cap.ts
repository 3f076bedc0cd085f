import type * as cri from "@flotilla/rpc/cri";
import type { Runtime } from "./runtime.ts";

/**
 * Caps the CPU quotas of pods and containers at the quota of the node's cgroup. A CPU limit may
 * exceed the node's capacity, but cgroup v1 rejects a quota that is above its parent's.
 */
export function withCpuQuotaCap(runtime: Runtime, cpus: number): Runtime {
  const cap = (resources: cri.LinuxContainerResources): cri.LinuxContainerResources =>
    resources.cpuQuota > 0
      ? {
          ...resources,
          cpuQuota: Math.min(resources.cpuQuota, Math.floor(cpus * resources.cpuPeriod)),
        }
      : resources;

  const capped = <
    T extends { linux?: { resources: cri.LinuxContainerResources | undefined } | undefined },
  >(
    config: T,
  ): T =>
    config.linux?.resources
      ? { ...config, linux: { ...config.linux, resources: cap(config.linux.resources) } }
      : config;

  return {
    ...runtime,
    runPodSandbox: (config, handler, signal) =>
      runtime.runPodSandbox(capped(config), handler, signal),
    createContainer: (sandboxId, config, sandbox) =>
      runtime.createContainer(sandboxId, capped(config), capped(sandbox)),
    updatePodSandboxResources: (id, resources) =>
      runtime.updatePodSandboxResources(id, cap(resources)),
    updateContainerResources: (id, resources) =>
      runtime.updateContainerResources(id, cap(resources)),
  };
}
