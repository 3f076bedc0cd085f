import { statfs } from "node:fs/promises";
import { join } from "node:path";
import { type BaseDeps, lowestOomScoreAdj } from "@flotilla/process";
import { restartFaultsIn } from "../actions/container-holds.ts";
import { describePodsCgroup, limitPods } from "../cgroups/allocatable.ts";
import { readCgroup } from "../cgroups/cgroup.ts";
import type { KubeletConfig } from "../config.ts";
import { runLogRotation } from "../containers/log-rotation.ts";
import type { Runtime } from "../cri/runtime.ts";
import { DeviceManager } from "../devices/manager.ts";
import type { HostStats } from "../eviction/host-stats.ts";
import { observe } from "../eviction/observe.ts";
import type { Exec } from "../exec.ts";
import { readMachineInfo, readResources } from "../node/machine-info.ts";
import { PodNetwork } from "../node/network.ts";
import { createNodePlugins } from "../plugins/node-plugins.ts";
import { createProbeClient } from "../probes/client.ts";
import { runStaticPods } from "../sources/static-pods.ts";
import { sharedSlots } from "../starts/slots.ts";
import { FaultFs } from "../volumes/faultfs.ts";
import { canUseTmpfs } from "../volumes/in-memory.ts";
import { LinuxMounter } from "../volumes/linux-mounter.ts";
import type { BindMount } from "../volumes/sub-path-mount.ts";
import type { Host } from "./host.ts";
import { linuxFiles } from "./linux-files.ts";

export interface LinuxDeps extends BaseDeps {
  runtime: Runtime;
  exec: Exec;
  /** Mounts subPaths for a runtime that doesn't check them. Undefined if the runtime does. */
  bindMount?: BindMount | undefined;
  /** The path of the program faultfs. */
  faultfs?: string;
}

/** Returns the Linux node on which this process runs. */
export function createLinuxHost(
  { clock, random, log, runtime, exec, bindMount, faultfs = "" }: LinuxDeps,
  config: KubeletConfig,
): Host {
  const { nodeName, rootDirectory } = config;
  const machineInfo = readMachineInfo(nodeName);
  const resources = readResources(config);
  const faultFs = new FaultFs(rootDirectory, { clock, exec, program: faultfs });

  return {
    machineInfo,
    resources,
    oomScoreAdjMin: lowestOomScoreAdj(),
    files: {
      ...linuxFiles(rootDirectory, bindMount),
      faultFs: (...args) => faultFs.mount(...args),
    },
    stats: linuxStats({ exec, log }, config, resources.memoryBytes),
    network: new PodNetwork(
      { log, exec },
      {
        nodeName,
        cniDirectory: config.cniConfDirectory,
        ipamDirectory: join(rootDirectory, "cni"),
      },
    ),
    probeClient: createProbeClient(runtime),
    restartFaults: restartFaultsIn(rootDirectory),
    startSlots: sharedSlots(log, config.starts.dir, config.starts.count),
    createDevices: (changed) =>
      new DeviceManager({ clock, log, changed }, join(rootDirectory, "device-plugins")),
    createPlugins: (deps) => createNodePlugins(deps, config),
    createMounter: (plugins) =>
      new LinuxMounter(
        {
          clock,
          random,
          exec,
          csi: plugins?.volumes,
          localExpansion: plugins?.localExpansion,
          confineVolumesTo: config.confineVolumesTo,
          keepsSecretsInMemory: (pod) =>
            config.secretsInMemory && canUseTmpfs(pod, machineInfo.kernelVersion),
        },
        rootDirectory,
      ),
    watchStaticPods: (deps, deliver, signal) => runStaticPods(deps, config, deliver, signal),
    rotateLogs: (podCache, signal) =>
      runLogRotation({ clock, log, podCache, runtime }, config.logRotation, signal),
  };
}

const linuxStats = (
  { exec, log }: Pick<LinuxDeps, "exec" | "log">,
  config: KubeletConfig,
  memoryBytes: number,
): HostStats => ({
  observe(directories) {
    const node = config.nodeCgroup ? { path: config.nodeCgroup, memoryBytes } : undefined;
    const pods = describePodsCgroup(config, memoryBytes);
    if (pods) limitPods(pods, log);
    return observe(directories, { node, pods });
  },
  cgroup: readCgroup,
  async disk(path) {
    const { blocks, bavail, bsize } = await statfs(path);
    return { capacityBytes: blocks * bsize, availableBytes: bavail * bsize };
  },
  // A single du(1) measures all directories. Files may disappear meanwhile, so its errors are
  // ignored.
  async directorySizes(paths, { followLinks, unit }) {
    if (paths.length === 0) return new Map();
    const [flag, factor] = unit === "bytes" ? ["-k", 1024] : ["--inodes", 1];
    const output = await exec("sh", [
      "-c",
      'du -s "$@" 2>/dev/null; :',
      "sh",
      flag,
      ...(followLinks ? ["-L"] : []),
      ...paths,
    ]);
    const lines = output.split("\n").filter(Boolean);
    return new Map(
      lines.map((line) => [line.slice(line.indexOf("\t") + 1), Number.parseInt(line, 10) * factor]),
    );
  },
});
