import { listClaimNames } from "../claims.ts";
import { type Plugin, rejectUnresolvable } from "../plugin.ts";

const LABELS = [
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
  "failure-domain.beta.kubernetes.io/zone",
  "failure-domain.beta.kubernetes.io/region",
];

/**
 * Converts a beta topology label to its stable name. Old volumes keep their beta labels, which
 * newer nodes don't have.
 */
const toStableLabel = (label: string) => label.replace("failure-domain.beta.", "topology.");

/**
 * Allows volumes with a zone or region label only on nodes of that zone or region. Several zones
 * are separated by "__".
 */
export const volumeZone: Plugin = {
  name: "VolumeZone",
  retryOn: ["node-added", "node-changed", "volumes-changed"],
  begin({ pod, listers: { volumes: catalog } }) {
    const volumes = listClaimNames(pod)
      .map(({ name, ephemeral }) => {
        const volumeName = catalog.claim(pod.metadata.namespace!, name)?.spec?.volumeName;
        return volumeName
          ? { volumeName, ephemeral, volume: catalog.volume(volumeName) }
          : undefined;
      })
      .filter((bound) => bound !== undefined);

    // As in upstream, the missing volume of an ephemeral claim is reported by the VolumeBinding
    // plugin instead.
    const missing = volumes.find(({ volume, ephemeral }) => !volume && !ephemeral);
    if (missing) {
      return { preFilterRejection: `persistentvolume "${missing.volumeName}" not found` };
    }

    const requested = volumes.flatMap(({ volume }) => {
      const labels = volume?.metadata.labels ?? {};
      return LABELS.filter((label) => labels[label]).map((label) => ({
        label,
        zones: new Set(labels[label]!.split("__")),
      }));
    });
    if (requested.length === 0) return {};

    return {
      filter(node) {
        // Nodes without these labels belong to a cluster with a single zone.
        if (!LABELS.some((label) => label in node.labels)) return undefined;
        const zoneConflict = requested.some(
          ({ label, zones }) =>
            !zones.has(node.labels[label] ?? node.labels[toStableLabel(label)] ?? ""),
        );
        return zoneConflict
          ? rejectUnresolvable("node(s) had no available volume zone")
          : undefined;
      },
    };
  },
};
