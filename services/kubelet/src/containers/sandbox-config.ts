import { join } from "node:path";
import * as cri from "@flotilla/rpc/cri";
import { podLabels } from "../cri/labels.ts";
import {
  allContainers,
  initContainers,
  isSidecar,
  mainContainers,
  type Pod,
  usesHostNetwork,
} from "../pods/pod.ts";
import { podResources } from "./resources.ts";

export interface SandboxSetting {
  logRoot: string;
  hostname: string;
  dns: cri.DNSConfig;
  cgroupRoot: string;
  /** The maximum number of processes and threads in the pod. Only a positive one applies. */
  pidsLimit?: number | undefined;
  /** The pod's user namespace, if it has one. */
  users: cri.UserNamespace | undefined;
  /** The groups that the pod gets from its PersistentVolumes. */
  volumeGroups?: readonly number[];
}

export function podLogDirectory(logRoot: string, pod: Pod): string {
  return join(logRoot, `${pod.metadata.namespace}_${pod.metadata.name}_${pod.metadata.uid}`);
}

export function sandboxConfig(
  pod: Pod,
  attempt: number,
  setting: SandboxSetting,
): cri.PodSandboxConfig {
  const security = pod.spec?.securityContext ?? {};

  return cri.PodSandboxConfig.create({
    metadata: {
      name: pod.metadata.name,
      namespace: pod.metadata.namespace,
      uid: pod.metadata.uid,
      attempt,
    },
    hostname: setting.hostname,
    logDirectory: podLogDirectory(setting.logRoot, pod),
    dnsConfig: setting.dns,
    portMappings: portMappings(pod),
    labels: podLabels(pod),
    annotations: { ...pod.metadata.annotations },
    linux: {
      cgroupParent: setting.cgroupRoot,
      resources: sandboxResources(pod, setting),
      sysctls: Object.fromEntries((security.sysctls ?? []).map((s) => [s.name, s.value])),
      securityContext: {
        namespaceOptions: namespaceOptions(pod, setting.users),
        // containerd rejects a privileged container of any kind if its sandbox isn't privileged.
        privileged: allContainers(pod).some((c) => c.securityContext?.privileged),
        ...(security.runAsUser !== undefined ? { runAsUser: { value: security.runAsUser } } : {}),
        ...(security.runAsGroup !== undefined
          ? { runAsGroup: { value: security.runAsGroup } }
          : {}),
        supplementalGroups: supplementalGroups(pod, setting.volumeGroups),
      },
    },
  });
}

/**
 * Returns the resources of a pod's cgroup, including its PID limit. Upstream's kubelet writes that
 * limit itself, but here the runtime owns the cgroup.
 */
function sandboxResources(pod: Pod, { pidsLimit = -1 }: SandboxSetting) {
  const resources = podResources(pod);
  return pidsLimit > 0 ? { ...resources, unified: { "pids.max": String(pidsLimit) } } : resources;
}

/**
 * Returns the CRI namespace options for a pod or one of its containers.
 * @param targetId the container whose PID namespace the new one joins (targetContainerName of
 *   ephemeral containers), or ""
 */
export function namespaceOptions(
  pod: Pod,
  users: cri.UserNamespace | undefined,
  targetId = "",
): cri.NamespaceOption {
  const { NODE, POD, CONTAINER, TARGET } = cri.NamespaceMode;
  const pidMode = targetId === "" ? CONTAINER : TARGET;
  return {
    network: usesHostNetwork(pod) ? NODE : POD,
    pid: pod.spec?.hostPID ? NODE : pod.spec?.shareProcessNamespace ? POD : pidMode,
    ipc: pod.spec?.hostIPC ? NODE : POD,
    targetId,
    usernsOptions: users,
  };
}

export function supplementalGroups(pod: Pod, volumeGroups: readonly number[] = []): number[] {
  const { fsGroup, supplementalGroups: groups = [] } = pod.spec?.securityContext ?? {};
  const podGroups = fsGroup === undefined ? groups : [...groups, fsGroup];
  return [...podGroups, ...new Set(volumeGroups.filter((group) => !podGroups.includes(group)))];
}

function portMappings(pod: Pod): cri.PortMapping[] {
  if (usesHostNetwork(pod)) return [];
  return [...mainContainers(pod), ...initContainers(pod).filter(isSidecar)]
    .flatMap((c) => c.ports ?? [])
    .filter((p) => (p.hostPort ?? 0) > 0)
    .map((p) => ({
      protocol: cri.Protocol[(p.protocol ?? "TCP") as "TCP" | "UDP" | "SCTP"],
      containerPort: p.containerPort,
      hostPort: p.hostPort!,
      hostIp: p.hostIP ?? "",
    }));
}

/** Returns the cgroup that contains all pods, or "" if the runtime chooses theirs. */
export const getPodsCgroup = (cgroupRoot: string): string =>
  cgroupRoot && `${cgroupRoot.replace(/\/+$/, "")}/kubepods`;
