import {
  type Node,
  type PersistentVolume,
  type Pod,
  PROVISIONED_BY,
  type Stored,
} from "@flotilla/api";
import { isHollow } from "@flotilla/api/hollow.ts";
import { escapeContainerArg } from "@flotilla/base";
import { FINALIZER, HELPER_IMAGE, PROVISIONER } from "./provision.ts";

export const HELPER_NAMESPACE = "kube-system";
const MANAGED_BY = "app.kubernetes.io/managed-by";
const MANAGER = "local-volume-provisioner";

/** The next step of a volume's removal. */
export type Removal =
  | { kind: "none" }
  /** The volume's directory must be kept, so only the finalizer is removed. */
  | { kind: "remove-finalizer" }
  | { kind: "start-helper"; pod: Pod }
  | { kind: "wait" }
  | { kind: "failed"; why: string }
  /** The directory has been deleted. */
  | { kind: "delete-volume" };

/**
 * Plans the removal of a volume's directory. This needs a pod on the volume's node, since the
 * directory can't be reached from elsewhere.
 * @param helper that pod, if it already exists
 * @param nodes all nodes of the cluster
 */
export function planRemoval(
  volume: Stored<PersistentVolume>,
  helper: Pod | undefined,
  nodes: readonly Stored<Node>[],
): Removal {
  const { metadata, spec, status } = volume;
  if (metadata.annotations?.[PROVISIONED_BY] !== PROVISIONER) return { kind: "none" };
  if (spec?.persistentVolumeReclaimPolicy !== "Delete") {
    return metadata.finalizers?.includes(FINALIZER)
      ? { kind: "remove-finalizer" }
      : { kind: "none" };
  }
  if (status?.phase !== "Released" && status?.phase !== "Failed") return { kind: "none" };

  const path = spec.hostPath?.path;
  // A user may have edited the volume's path. Only the volume's own directory may ever be deleted.
  if (!path?.startsWith("/") || path.includes("/../") || !path.endsWith(`/${metadata.name}`)) {
    return { kind: "failed", why: `${path ?? "nothing"} is not the directory of ${metadata.name}` };
  }
  // The annotation alone proves nothing: with it, a volume named "etc" that was written by hand
  // would have /etc deleted.
  if (!metadata.name.startsWith("pvc-")) {
    return { kind: "failed", why: `${metadata.name} was not created by ${PROVISIONER}` };
  }

  if (helper?.status?.phase === "Succeeded") return { kind: "delete-volume" };
  if (helper?.status?.phase === "Failed") return { kind: "failed", why: failureMessage(helper) };
  if (helper) return { kind: "wait" };

  const hostname =
    spec.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.[0]?.values?.[0];
  const node = nodes.find(
    (one) => (one.metadata.labels?.["kubernetes.io/hostname"] ?? one.metadata.name) === hostname,
  );
  // The directory is gone with its node. A hollow node never had it, and a helper pod would run
  // there forever.
  if (!node || isHollow(node)) return { kind: "delete-volume" };
  return { kind: "start-helper", pod: helperPod(volume, node.metadata.name, path) };
}

export const helperName = (volume: string): string => `helper-pod-delete-${volume}`;

/**
 * Distinguishes our helper pods from other pods with such a name, which must be neither trusted nor
 * deleted.
 */
export const isOwnHelper = (pod: Pod): boolean => pod.metadata.labels?.[MANAGED_BY] === MANAGER;

function helperPod(volume: Stored<PersistentVolume>, nodeName: string, path: string): Pod {
  return {
    metadata: {
      name: helperName(volume.metadata.name),
      namespace: HELPER_NAMESPACE,
      labels: { [MANAGED_BY]: MANAGER },
    },
    spec: {
      nodeName,
      restartPolicy: "Never",
      // The pod uses the node's network and file system, since a single `rm` needs no isolation.
      runtimeClassName: "process",
      hostNetwork: true,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 0,
      // A kubelet with DiskPressure only admits critical pods, and this one is what frees its disk.
      priorityClassName: "system-node-critical",
      tolerations: [{ operator: "Exists" }],
      containers: [
        {
          name: "helper-pod",
          image: volume.metadata.annotations?.[HELPER_IMAGE] ?? "",
          command: ["rm", "-rf", "--", escapeContainerArg(path)],
        },
      ],
    },
  };
}

function failureMessage({ status }: Pod): string {
  const terminated = status?.containerStatuses?.[0]?.state?.terminated;
  return terminated
    ? `rm exited with code ${terminated.exitCode}${terminated.message ? `: ${terminated.message}` : ""}`
    : (status?.message ?? "the helper pod failed");
}
