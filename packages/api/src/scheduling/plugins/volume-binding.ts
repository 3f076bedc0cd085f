import {
  compareQuantity,
  findVolumeFor,
  getStorageClass,
  isReachableFrom,
  matchesNodeSelectorTerm,
  NO_PROVISIONER,
  type PersistentVolumeClaim,
  parseQuantity,
  type StorageClass,
  storageRequest,
} from "../../index.ts";
import { findClaims, type PodClaims, UnusableClaimError } from "../claims.ts";
import type { NodeInfo } from "../node-info.ts";
import { type Plugin, type Rejection, rejectUnresolvable } from "../plugin.ts";
import type { VolumeCatalog, VolumeChoice } from "../volume-catalog.ts";

const NO_VOLUME = "node(s) didn't find available persistent volumes to bind";
const NODE_AFFINITY_CONFLICT = "node(s) didn't match PersistentVolume's node affinity";
const MISSING = "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)";

/**
 * Allows nodes on which the pod's volumes are available or can be provisioned. WaitForFirstConsumer
 * claims are bound for the chosen node.
 */
export const volumeBinding: Plugin = {
  name: "VolumeBinding",
  retryOn: ["node-added", "node-changed", "volumes-changed"],
  begin({ pod, listers: { volumes: catalog } }) {
    let claims: PodClaims;
    try {
      claims = findClaims(pod, catalog);
    } catch (error) {
      if (error instanceof UnusableClaimError) return { preFilterRejection: error.message };
      throw error;
    }
    const { bound, waiting } = claims;
    if (bound.length + waiting.length === 0) return {};
    return {
      filter(node) {
        const choice = choose(waiting, node, catalog);
        const reasons = [
          ...boundReasons(bound, node, catalog),
          ...("reasons" in choice ? choice.reasons : []),
        ];
        return reasons.length > 0 ? { reasons, unresolvable: true } : undefined;
      },
      reserve(node) {
        const choice = choose(waiting, node, catalog);
        return "reasons" in choice || waiting.length === 0
          ? undefined
          : catalog.reserve?.(choice, pod, node);
      },
    };
  },
};

/**
 * Returns why the node cannot use the volumes of bound claims. As in upstream, only the first such
 * claim gives a reason.
 */
function boundReasons(
  claims: readonly PersistentVolumeClaim[],
  node: NodeInfo,
  catalog: VolumeCatalog,
): string[] {
  for (const claim of claims) {
    const volume = catalog.volume(claim.spec.volumeName!);
    if (!volume) return [MISSING];
    if (!isReachableFrom(volume, node.node)) return [NODE_AFFINITY_CONFLICT];
  }
  return [];
}

/**
 * Matches existing volumes to the claims on this node, smallest claim first. The remaining claims
 * need dynamic provisioning.
 */
function choose(
  claims: readonly PersistentVolumeClaim[],
  node: NodeInfo,
  catalog: VolumeCatalog,
): VolumeChoice | Rejection {
  const taken = new Set<string>();
  const choice = {
    bindings: [] as VolumeChoice["bindings"][number][],
    provisions: [] as PersistentVolumeClaim[],
  };
  const bySize = (a: PersistentVolumeClaim, b: PersistentVolumeClaim) =>
    compareQuantity(parseQuantity(storageRequest(a)), parseQuantity(storageRequest(b)));

  for (const claim of claims.toSorted(bySize)) {
    const selectedNode = catalog.findSelectedNode(claim);
    if (selectedNode !== undefined && selectedNode !== node.name) {
      return rejectUnresolvable(NO_VOLUME);
    }

    const volume =
      selectedNode === undefined
        ? findVolumeFor(claim, catalog.volumesFor(claim), { node: node.node, taken })
        : undefined;
    if (volume) {
      taken.add(volume.metadata.name!);
      choice.bindings.push({ claim, volume });
      continue;
    }

    const storageClass = catalog.storageClass(getStorageClass(claim) ?? "");
    if (!storageClass || !canProvision(storageClass, node)) return rejectUnresolvable(NO_VOLUME);
    if (!catalog.hasCapacity(storageClass, storageRequest(claim), node.node)) {
      return rejectUnresolvable("node(s) did not have enough free storage");
    }
    choice.provisions.push(claim);
  }

  return choice;
}

function canProvision(storageClass: StorageClass, node: NodeInfo): boolean {
  if (storageClass.provisioner === NO_PROVISIONER) return false;
  const terms = storageClass.allowedTopologies ?? [];
  const allows = ({ matchLabelExpressions = [] }: (typeof terms)[number]) =>
    matchesNodeSelectorTerm(
      { matchExpressions: matchLabelExpressions.map((e) => ({ ...e, operator: "In" })) },
      node.node,
    );
  return terms.length === 0 || terms.some(allows);
}
