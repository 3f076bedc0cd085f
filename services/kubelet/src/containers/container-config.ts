import type { Container } from "@flotilla/api";
import * as cri from "@flotilla/rpc/cri";
import { ANNOTATION, containerAnnotations, containerLabels } from "../cri/labels.ts";
import { expand } from "../env/expand.ts";
import type { Pod } from "../pods/pod.ts";
import { linuxResources } from "./resources.ts";
import { containerSecurity, type SecuritySetting } from "./security.ts";

export interface ContainerSetting extends SecuritySetting {
  env: ReadonlyMap<string, string>;
  mounts: cri.Mount[];
  /** Paths of mounts in which the runtime must not follow a symlink. */
  checkedPaths?: readonly string[];
  devices: cri.Device[];
  /** Names of devices that the runtime looks up itself (Container Device Interface). */
  cdiDevices: readonly string[];
  imageRef: string;
  restartCount: number;
  node: { memoryBytes: number; oomScoreAdjMin: number };
}

/**
 * Returns the configuration with which the runtime creates a container.
 * @throws StartError if its security context can't be satisfied
 */
export function containerConfig(
  pod: Pod,
  container: Container,
  setting: ContainerSetting,
): cri.ContainerConfig {
  // Volume files are ID-mapped into the pod's user namespace.
  const { users } = setting;
  const expanded = (list: readonly string[] | undefined) =>
    (list ?? []).map((text) => expand(text, setting.env));

  return cri.ContainerConfig.create({
    metadata: { name: container.name, attempt: setting.restartCount },
    image: { image: setting.imageRef, userSpecifiedImage: container.image ?? "", annotations: {} },
    command: expanded(container.command),
    args: expanded(container.args),
    workingDir: container.workingDir ?? "",
    envs: [...setting.env].map(([key, value]) => ({ key, value })),
    mounts: setting.mounts.map((mount) => ({
      ...mount,
      uidMappings: users?.uids ?? [],
      gidMappings: users?.gids ?? [],
    })),
    devices: setting.devices,
    CDIDevices: setting.cdiDevices.map((name) => ({ name })),
    labels: containerLabels(pod, container),
    annotations: {
      ...containerAnnotations(pod, container, setting.restartCount),
      ...(setting.checkedPaths?.length
        ? { [ANNOTATION.checkedPaths]: JSON.stringify(setting.checkedPaths) }
        : {}),
    },
    logPath: `${container.name}/${setting.restartCount}.log`,
    stdin: container.stdin === true,
    stdinOnce: container.stdinOnce === true,
    tty: container.tty === true,
    linux: {
      resources: linuxResources(pod, container, setting.node),
      securityContext: containerSecurity(pod, container, setting),
    },
  });
}
