import {
  getStorageClass,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type StorageClass,
  type Stored,
} from "@flotilla/api";
import { describer } from "./describer.ts";
import { formatPairs, longTime, orNone, yesNoUnset } from "./description.ts";
import { describeSource } from "./volumes.ts";
import { names } from "./workloads.ts";

const MODES: Record<string, string> = {
  ReadWriteOnce: "RWO",
  ReadOnlyMany: "ROX",
  ReadWriteMany: "RWX",
  ReadWriteOncePod: "RWOP",
};
const modesText = (modes: readonly string[] = []): string =>
  Object.keys(MODES)
    .filter((mode) => modes.includes(mode))
    .map((mode) => MODES[mode])
    .join(",");

export const persistentVolume = describer<PersistentVolume>({
  kind: "PersistentVolume",
  describe(object, out) {
    const { metadata, spec, status } = object;
    out.line(0, "Name:", metadata.name);
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.line(0, "Finalizers:", `[${(metadata.finalizers ?? []).join(" ")}]`);
    out.line(0, "StorageClass:", getStorageClass(object) ?? "");
    out.line(
      0,
      "Status:",
      metadata.deletionTimestamp
        ? `Terminating (lasts ${out.since(metadata.deletionTimestamp)})`
        : status?.phase,
    );

    out.line(0, "Claim:", spec?.claimRef ? `${spec.claimRef.namespace}/${spec.claimRef.name}` : "");
    out.line(0, "Reclaim Policy:", spec?.persistentVolumeReclaimPolicy);
    out.line(0, "Access Modes:", modesText(spec?.accessModes));
    out.maybe(0, "VolumeMode:", spec?.volumeMode);
    out.line(0, "Capacity:", spec?.capacity?.["storage"] ?? "0");

    const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms;
    out.line(0, "Node Affinity:", ...(spec?.nodeAffinity ? [""] : ["<none>"]));
    if (spec?.nodeAffinity) {
      out.line(1, "Required Terms:", ...(terms?.length ? [""] : ["<none>"]));
      for (const [at, { matchExpressions = [] }] of (terms ?? []).entries()) {
        out.values(
          `Term ${at}`,
          matchExpressions.map(
            ({ key, operator, values = [] }) =>
              `${key} ${operator.toLowerCase()}${values.length ? ` [${values.join(", ")}]` : ""}`,
          ),
          "    ",
        );
      }
    }

    out.line(0, "Message:", status?.message);
    out.line(0, "Source:");
    describeSource(out, spec ?? {});
  },
});

export const persistentVolumeClaim = describer<PersistentVolumeClaim>({
  kind: "PersistentVolumeClaim",
  async describe(object, out, read) {
    const { metadata, spec, status } = object;
    names(out, object);
    out.line(0, "StorageClass:", getStorageClass(object) ?? "");
    out.line(
      0,
      "Status:",
      metadata.deletionTimestamp
        ? `Terminating (lasts ${out.since(metadata.deletionTimestamp)})`
        : status?.phase,
    );
    out.line(0, "Volume:", spec?.volumeName);
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.line(0, "Finalizers:", `[${(metadata.finalizers ?? []).join(" ")}]`);
    out.line(0, "Capacity:", spec?.volumeName ? (status?.capacity?.["storage"] ?? "0") : "");
    out.line(0, "Access Modes:", spec?.volumeName ? modesText(status?.accessModes) : "");
    out.maybe(0, "VolumeMode:", spec?.volumeMode);

    if (spec?.dataSource) {
      out.line(0, "DataSource:");
      out.maybe(1, "APIGroup:", spec.dataSource.apiGroup);
      out.line(1, "Kind:", spec.dataSource.kind);
      out.line(1, "Name:", spec.dataSource.name);
    }

    const pods = await read.list<Stored<Pod>>(`/api/v1/namespaces/${metadata.namespace}/pods`);
    const users = pods.filter((pod) =>
      pod.spec?.volumes?.some(
        (volume) => volume.persistentVolumeClaim?.claimName === metadata.name,
      ),
    );
    out.values("Used By", users.map((pod) => pod.metadata.name).sort());
    if (!status?.conditions?.length) return;

    out.line(0, "Conditions:");
    out.line(1, "Type", "Status", "LastProbeTime", "LastTransitionTime", "Reason", "Message");
    out.line(1, "----", "------", "-----------------", "------------------", "------", "-------");
    for (const each of status.conditions) {
      out.line(
        1,
        ...[`${each.type} `, `${each.status} `, `${longTime(each.lastProbeTime)} `],
        ...[`${longTime(each.lastTransitionTime)} `, `${each.reason ?? ""} `, each.message],
      );
    }
  },
});

const IS_DEFAULT = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
];

export const storageClass = describer<StorageClass>({
  kind: "StorageClass.storage.k8s.io",
  describe(object, out) {
    const { metadata, mountOptions = [] } = object;
    out.line(0, "Name:", metadata.name);
    out.line(
      0,
      "IsDefaultClass:",
      IS_DEFAULT.some((key) => metadata.annotations?.[key] === "true") ? "Yes" : "No",
    );
    out.line(0, "Annotations:", orNone(formatPairs(metadata.annotations).join(",")));
    out.line(0, "Provisioner:", object.provisioner);
    out.line(0, "Parameters:", orNone(formatPairs(object.parameters).join(",")));
    out.line(0, "AllowVolumeExpansion:", yesNoUnset(object.allowVolumeExpansion));
    out.line(0, "MountOptions:", ...(mountOptions.length === 0 ? ["<none>"] : []));
    for (const option of mountOptions) out.line(1, option);
    out.maybe(0, "ReclaimPolicy:", object.reclaimPolicy);
    out.maybe(0, "VolumeBindingMode:", object.volumeBindingMode);
  },
});
