import { PAUSE_COMMAND } from "@flotilla/cri";
import { NamespaceMode, type PodSandboxConfig } from "@flotilla/rpc/cri";
import type { IdRange } from "./input.ts";
import { BUNDLE, type NodeFacts } from "./input.ts";
import { idMappings } from "./spec.ts";
import type { NamespaceType, Spec } from "./types.ts";

/** The user of upstream's pause image. */
const PAUSE_USER = 65_535;

export interface PauseInput {
  node: NodeFacts;
  config: PodSandboxConfig;
  ids: IdRange | undefined;
  /**
   * The path of the binary on the node. It has the same one in the container, because that is how a
   * node's pods are found in /proc.
   */
  binary: string;
}

export const sharesPids = (config: PodSandboxConfig): boolean =>
  config.linux?.securityContext?.namespaceOptions?.pid === NamespaceMode.POD;

/**
 * Returns the config.json of a pod's pause container, which creates the pod's namespaces. A
 * container with CAP_SYS_PTRACE can take it over if the pod shares a PID namespace, so it has no
 * privileges, and no file but its own read-only binary.
 */
export function pauseSpec({ node, config, ids, binary }: PauseInput): Spec {
  const hasNetwork =
    config.linux?.securityContext?.namespaceOptions?.network !== NamespaceMode.NODE;
  const types: NamespaceType[] = ["mount", "ipc"];
  if (hasNetwork) types.push("network", "uts");
  if (sharesPids(config)) types.push("pid");
  if (ids) types.push("user");

  // A rootless node may not have that user.
  const user = node.inUserNamespace || (ids && ids.length <= PAUSE_USER) ? 0 : PAUSE_USER;

  return {
    ociVersion: "1.0.2",
    root: { path: BUNDLE.rootfs, readonly: true },
    hostname: (hasNetwork && config.hostname) || undefined,
    process: {
      terminal: false,
      user: { uid: user, gid: user, additionalGids: [] },
      args: [...PAUSE_COMMAND],
      env: ["HOME=/"],
      cwd: "/",
      capabilities: { bounding: [], effective: [], permitted: [] },
      noNewPrivileges: true,
    },
    mounts: [
      {
        destination: binary,
        type: "bind",
        source: BUNDLE.volume(0),
        options: ["bind", "ro", "nosuid", "nodev"],
      },
    ],
    linux: {
      namespaces: types.map((type) => ({ type })),
      uidMappings: idMappings(ids),
      gidMappings: idMappings(ids),
      sysctl: {
        ...(hasNetwork ? defaultSysctls(node.inUserNamespace || ids !== undefined) : {}),
        ...config.linux?.sysctls,
      },
      rootfsPropagation: "rprivate",
      maskedPaths: [],
      readonlyPaths: [],
    },
  };
}

/**
 * Returns a pod's default sysctls. As in containerd 2, all users may listen on ports below 1024,
 * and may ping. A user namespace doesn't have all those groups.
 */
const defaultSysctls = (inUserNamespace: boolean): Record<string, string> => ({
  "net.ipv4.ip_unprivileged_port_start": "0",
  ...(inUserNamespace ? {} : { "net.ipv4.ping_group_range": "0 2147483647" }),
});
