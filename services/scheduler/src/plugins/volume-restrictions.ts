import { type Plugin, reject } from "../plugin.ts";
import { claimNamesOf } from "../volumes/claims.ts";

const IN_USE = "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod";

/** Ensures that a claim with the access mode ReadWriteOncePod is used by only one pod in the whole cluster. */
export const volumeRestrictions: Plugin = {
  name: "VolumeRestrictions",
  retryOn: ["pod-removed", "volumes-changed"],
  begin({ pod, nodes, listers: { volumes: book } }) {
    const { namespace } = pod.metadata;
    const exclusive = claimNamesOf(pod)
      .map(({ name }) => name)
      .filter((name) => book.claim(namespace!, name)?.spec?.accessModes?.includes("ReadWriteOncePod"));
    if (exclusive.length === 0) return {};
    const inUse = nodes.some((node) =>
      [...node.pods.values()].some(
        ({ pod: other }) => other.metadata.namespace === namespace && claimNamesOf(other).some(({ name }) => exclusive.includes(name)),
      ),
    );
    return inUse ? { filter: () => reject(IN_USE) } : {};
  },
};
