import { join } from "node:path";
import { quantityValue } from "@flotilla/api";
import {
  componentEnv,
  getResources,
  nodeCommand,
  nodeDirs,
  STAGING,
  usesHostDocker,
} from "@flotilla/cluster-spec";
import type { NodeConfig } from "@flotilla/rpc/node";
import {
  getPodRuntimeSocket,
  type NodeContext,
  nodeContainerLabels,
  nodeServices,
} from "./components.ts";
import { defaultDiskBytes } from "./disk-support.ts";
import { cgroupConfig } from "./resources.ts";
import { describeRoot } from "./root-file-system.ts";
import { shellEnvironment } from "./shell.ts";

/** Describes a node to its agent, which knows nothing about the rest of the cluster. */
export function nodeConfig(context: NodeContext): NodeConfig {
  const { spec, node, layout, install, driver } = context;
  const paths = layout.node(node.name);
  const { root, kubelet, cri, criSocket, podLogs } = paths;
  const diskSize = getResources(spec, node).disk;
  const disk = () => ({
    image: layout.nodeDisk(node.name),
    sizeBytes: diskSize ? quantityValue(diskSize) : defaultDiskBytes(layout),
  });

  return {
    name: node.name,
    paths: {
      root,
      kubelet,
      runtime: cri,
      criSocket,
      podLogs,
      staging: join(root, STAGING),
      directories: nodeDirs(paths),
    },
    services: nodeServices(context),
    cgroup: cgroupConfig(layout, spec, node),
    disk: context.status.nodeStorage?.kind === "disk" ? disk() : undefined,
    docker: usesHostDocker(spec)
      ? {
          endpoint: spec.dockerEndpoint,
          labels: nodeContainerLabels(context),
          criSocket: getPodRuntimeSocket(spec, paths),
        }
      : undefined,
    registry:
      spec.dockerInNodes && spec.registryPort
        ? { port: spec.registryPort, socket: layout.registrySocket }
        : undefined,
    rootFileSystem: describeRoot(context),
    shell: shellEnvironment(context),
    faultAgent: { argv: nodeCommand(install, "fault-agent"), env: componentEnv(install) },
    sandbox: driver.sandbox(node, spec.network),
  };
}
