import { type Node, type PersistentVolume, type Pod, PROVISIONED_BY, type Stored } from "@flotilla/api";
import { escapeContainerArg } from "@flotilla/base";
import { FINALIZER, HELPER_IMAGE, PROVISIONER } from "./provision.ts";

export const HELPER_NAMESPACE = "kube-system";
const MANAGED_BY = "app.kubernetes.io/managed-by";
const MANAGER = "local-volume-provisioner";

/** The next step of a volume's removal. */
export type Removal =
  | { kind: "none" }
  /** The volume's folder must be kept, so only the finalizer is removed. */
  | { kind: "let-go" }
  | { kind: "start-helper"; pod: Pod }
  | { kind: "wait" }
  | { kind: "failed"; why: string }
  /** The folder has been deleted. */
  | { kind: "forget" };

/**
 * Plans the removal of a volume's folder. It needs a pod on the volume's node, since the folder can't be reached from elsewhere.
 * @param helper that pod, if it exists already
 * @param nodes all nodes of the cluster
 */
export function planRemoval(volume: Stored<PersistentVolume>, helper: Pod | undefined, nodes: readonly Stored<Node>[]): Removal {
  const { metadata, spec, status } = volume;
  if (metadata.annotations?.[PROVISIONED_BY] !== PROVISIONER) return { kind: "none" };
  if (spec?.persistentVolumeReclaimPolicy !== "Delete")
    return metadata.finalizers?.includes(FINALIZER) ? { kind: "let-go" } : { kind: "none" };
  if (status?.phase !== "Released" && status?.phase !== "Failed") return { kind: "none" };
  const path = spec.hostPath?.path;
  // A user may have edited the volume's path. Nothing but the volume's own folder may ever be deleted.
  if (!path?.startsWith("/") || path.includes("/../") || !path.endsWith(`/${metadata.name}`)) {
    return { kind: "failed", why: `${path ?? "nothing"} is not the folder of ${metadata.name}` };
  }
  // The annotation alone proves nothing: with it, a volume named "etc" that was written by hand would have /etc deleted.
  if (!metadata.name.startsWith("pvc-")) return { kind: "failed", why: `${metadata.name} was not created by ${PROVISIONER}` };
  if (helper?.status?.phase === "Succeeded") return { kind: "forget" };
  if (helper?.status?.phase === "Failed") return { kind: "failed", why: wordsOf(helper) };
  if (helper) return { kind: "wait" };
  const hostname = spec.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.[0]?.values?.[0];
  const node = nodes.find((one) => (one.metadata.labels?.["kubernetes.io/hostname"] ?? one.metadata.name) === hostname);
  // The node no longer exists, and neither does the folder.
  if (!node) return { kind: "forget" };
  return { kind: "start-helper", pod: helperPod(volume, node.metadata.name, path) };
}

export const helperName = (volume: string): string => `helper-pod-delete-${volume}`;

/** Tells our helper pods from other pods with such a name, which must be neither trusted nor deleted. */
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
      // The pod uses the machine's own network and file system, since a single `rm` needs no isolation.
      runtimeClassName: "process",
      hostNetwork: true,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 0,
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

function wordsOf({ status }: Pod): string {
  const ended = status?.containerStatuses?.[0]?.state?.terminated;
  return ended
    ? `rm ended with exit code ${ended.exitCode}${ended.message ? `: ${ended.message}` : ""}`
    : (status?.message ?? "the helper pod failed");
}
