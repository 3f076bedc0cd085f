import { posix } from "node:path";
import type { Container, Pod } from "@flotilla/api";
import type { Fault, VolumeFault } from "@flotilla/rpc/control";
import { getPodId, requireContainers } from "../components.ts";
import { NoTargetError } from "../fault-kind.ts";
import { getMethods, type IoChaos } from "./schema.ts";

/**
 * The annotation that prepares volumes for disk faults. services/kubelet/src/volumes/faultfs.ts
 * reads it.
 */
const ANNOTATION = "flotilla.dev/disk-faults";

const normalize = (path: string): string => posix.resolve("/", path.trim());
const listMountPaths = ({ volumeMounts = [] }: Container): string[] =>
  volumeMounts.map(({ mountPath }) => normalize(mountPath));

/**
 * Returns the containers that the fault selects and that mount its volume. Only containers that
 * keep running count.
 */
export function mountsAt({ volumePath, containerNames }: IoChaos, { spec }: Pod): Container[] {
  const sidecars =
    spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always") ?? [];
  const found = [...(spec?.containers ?? []), ...sidecars].filter((each) =>
    listMountPaths(each).includes(normalize(volumePath)),
  );
  return containerNames
    ? found.filter(({ name }) => containerNames.includes(name))
    : found.slice(0, 1);
}

/**
 * Builds a fault for a pod's volume.
 * @param kind the fault, or undefined to only prepare the volume
 * @throws NoTargetError if the pod has no such volume, or it can't have this fault
 */
export function volumeFault(spec: IoChaos, pod: Pod, kind: VolumeFault["kind"]): Fault {
  const volumePath = normalize(spec.volumePath);
  requireContainers(pod, spec.containerNames ?? []);
  const containers = mountsAt(spec, pod);
  if (containers.length < new Set(spec.containerNames ?? [""]).size) {
    const all =
      pod.spec?.containers.flatMap((each) =>
        listMountPaths(each).map((path) => `${path} in ${each.name}`),
      ) ?? [];
    const where = spec.containerNames ? ` in ${spec.containerNames.join(" and ")}` : "";
    throw new NoTargetError(
      `${getPodId(pod)} mounts no volume at ${volumePath}${where}; it has ${all.join(", ") || "none"}`,
    );
  }

  for (const container of containers) {
    const problem =
      kind?.$case === "damage"
        ? damageProblem(pod, container, volumePath)
        : faultFsProblem(spec, pod, container, volumePath);
    if (problem) throw new NoTargetError(`${getPodId(pod)}: ${problem}`);
  }

  const { namespace = "", name = "" } = pod.metadata;
  const value = {
    node: pod.spec?.nodeName ?? "",
    namespace,
    pod: name,
    containers: containers.map(({ name }) => name),
    volumePath,
    kind,
  };
  return { kind: { $case: "volume", value } };
}

function damageProblem(
  { spec }: Pod,
  { volumeMounts = [] }: Container,
  volumePath: string,
): string | undefined {
  const mount = volumeMounts.find(({ mountPath }) => normalize(mountPath) === volumePath);
  const isHostPath = spec?.volumes?.some(({ name, hostPath }) => name === mount?.name && hostPath);
  return isHostPath
    ? `${volumePath} is a hostPath volume, whose files may not be the pod's; use a claim or an emptyDir`
    : undefined;
}

function faultFsProblem(
  spec: IoChaos,
  pod: Pod,
  container: Container,
  volumePath: string,
): string | undefined {
  if (pod.spec?.hostUsers === false) {
    return "pods with hostUsers: false can't have FUSE mounts; use the action corrupt or truncate";
  }
  const isAnnotated = pod.metadata.annotations?.[ANNOTATION]
    ?.split(",")
    .map(normalize)
    .includes(volumePath);
  if (
    !isAnnotated &&
    (container.restartPolicy ?? pod.spec?.restartPolicy ?? "Always") !== "Always"
  ) {
    return `its container can't be restarted to prepare the volume; create it with the annotation ${ANNOTATION}: ${volumePath}`;
  }
  // The kernel detaches the mounts below a name whose lookup fails.
  const nested = listMountPaths(container).find((path) => path.startsWith(`${volumePath}/`));
  const methods = getMethods(spec);
  if (nested && spec.action === "fault" && (methods.length === 0 || methods.includes("lookup"))) {
    return `a failed lookup would unmount the volume at ${nested}; set methods to a list without lookup`;
  }
  return undefined;
}
