import {
  type DaemonSet,
  type Deployment,
  getStorageClass,
  type KubeObject,
  type PersistentVolumeClaim,
  type Pod,
  type ReplicaSet,
  type StatefulSet,
} from "@flotilla/api";
import { findReplicaSets } from "../objects/replica-sets.ts";
import { selectorText } from "../objects/selector-text.ts";
import { describer, type Reader } from "./describer.ts";
import { type Description, longTime, orNone } from "./description.ts";
import { formatController } from "./pod.ts";
import { describePodTemplate } from "./pod-template.ts";

export const deployment = describer<Deployment>({
  kind: "Deployment.apps",
  async describe(object, out, read) {
    const { metadata, spec, status } = object;
    names(out, object);
    out.line(0, "CreationTimestamp:", longTime(metadata.creationTimestamp));
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.line(0, "Selector:", selectorText(spec?.selector));

    const {
      updatedReplicas = 0,
      replicas = 0,
      availableReplicas = 0,
      unavailableReplicas = 0,
    } = status ?? {};
    out.line(
      0,
      "Replicas:",
      `${spec?.replicas} desired | ${updatedReplicas} updated | ${replicas} total | ${availableReplicas} available | ${unavailableReplicas} unavailable`,
    );
    out.line(0, "StrategyType:", spec?.strategy?.type);
    out.line(0, "MinReadySeconds:", spec?.minReadySeconds ?? 0);
    const rolling = spec?.strategy?.rollingUpdate;
    if (rolling) {
      out.line(
        0,
        "RollingUpdateStrategy:",
        `${rolling.maxUnavailable} max unavailable, ${rolling.maxSurge} max surge`,
      );
    }

    describePodTemplate(out, spec?.template);
    describeConditions(out, status?.conditions);

    const { old, newest } = await findReplicaSets(read, object);
    if (old.length === 0 && !newest) return;
    const shown = (sets: readonly ReplicaSet[]) =>
      orNone(
        sets
          .map(
            (set) =>
              `${set.metadata.name} (${set.status?.replicas ?? 0}/${set.spec?.replicas ?? 0} replicas created)`,
          )
          .join(", "),
      );
    out.line(0, "OldReplicaSets:", shown(old));
    out.line(0, "NewReplicaSet:", shown(newest ? [newest] : []));
  },
});

export const replicaSet = describer<ReplicaSet>({
  kind: "ReplicaSet.apps",
  async describe(object, out, read) {
    const { metadata, spec, status } = object;
    names(out, object);
    out.line(0, "Selector:", selectorText(spec?.selector));
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.maybe(0, "Controlled By:", formatController(object));
    out.line(0, "Replicas:", `${status?.replicas ?? 0} current / ${spec?.replicas} desired`);
    out.line(0, "Pods Status:", await podCounts(read, object));
    describePodTemplate(out, spec?.template);
    describeConditions(out, status?.conditions);
  },
});

export const daemonSet = describer<DaemonSet>({
  kind: "DaemonSet.apps",
  async describe(object, out, read) {
    const { metadata, spec, status } = object;
    names(out, object);
    out.line(0, "Selector:", selectorText(spec?.selector));
    out.line(0, "Node-Selector:", nodeSelectorText(spec?.template?.spec?.nodeSelector));
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.line(0, `Desired Number of Nodes Scheduled: ${status?.desiredNumberScheduled ?? 0}`);
    out.line(0, `Current Number of Nodes Scheduled: ${status?.currentNumberScheduled ?? 0}`);
    out.line(
      0,
      `Number of Nodes Scheduled with Up-to-date Pods: ${status?.updatedNumberScheduled ?? 0}`,
    );
    out.line(0, `Number of Nodes Scheduled with Available Pods: ${status?.numberAvailable ?? 0}`);
    out.line(0, `Number of Nodes Misscheduled: ${status?.numberMisscheduled ?? 0}`);
    out.line(0, "Pods Status:", await podCounts(read, object));
    describePodTemplate(out, spec?.template);
  },
});

export const statefulSet = describer<StatefulSet>({
  kind: "StatefulSet.apps",
  async describe(object, out, read) {
    const { metadata, spec, status } = object;
    names(out, object);
    out.line(0, "CreationTimestamp:", longTime(metadata.creationTimestamp));
    out.line(0, "Selector:", selectorText(spec?.selector));
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.line(0, "Replicas:", `${spec?.replicas} desired | ${status?.replicas ?? 0} total`);
    out.line(0, "Update Strategy:", spec?.updateStrategy?.type);
    const { partition, maxUnavailable } = spec?.updateStrategy?.rollingUpdate ?? {};
    if (partition !== undefined) {
      out.line(1, "Partition:", partition);
      out.maybe(1, "MaxUnavailable:", maxUnavailable);
    }
    out.line(0, "Pods Status:", await podCounts(read, object));
    describePodTemplate(out, spec?.template);
    claims(out, spec?.volumeClaimTemplates);
  },
});

function claims(
  out: Description,
  templates: NonNullable<StatefulSet["spec"]>["volumeClaimTemplates"] = [],
): void {
  if (templates.length === 0) return out.line(0, "Volume Claims:", "<none>");
  out.line(0, "Volume Claims:");
  for (const claim of templates) {
    out.line(1, "Name:", claim.metadata?.name);
    out.line(1, "StorageClass:", getStorageClass(claim as PersistentVolumeClaim) ?? "");
    out.labels("  Labels", claim.metadata?.labels);
    out.labels("  Annotations", claim.metadata?.annotations);
    out.line(1, "Capacity:", claim.spec?.resources?.requests?.["storage"] ?? "<default>");
    out.line(1, "Access Modes:", `[${(claim.spec?.accessModes ?? []).join(" ")}]`);
  }
}

export function names(out: Description, { metadata }: { metadata: KubeObject["metadata"] }): void {
  out.line(0, "Name:", metadata.name);
  out.line(0, "Namespace:", metadata.namespace);
}

const nodeSelectorText = (labels: Record<string, string> | undefined): string =>
  orNone(
    Object.entries(labels ?? {})
      .map(([key, value]) => `${key}=${value}`)
      .sort()
      .join(","),
  );

export function describeConditions(
  out: Description,
  conditions: readonly { type: string; status: string; reason?: string }[] | undefined,
): void {
  if (!conditions?.length) return;
  out.line(0, "Conditions:");
  out.line(1, "Type", "Status", "Reason");
  out.line(1, "----", "------", "------");
  for (const { type, status, reason } of conditions) out.line(1, `${type} `, status, reason);
}

/** Counts the pods that this object controls, by phase. */
async function podCounts(
  read: Reader,
  { metadata, spec }: ReplicaSet | DaemonSet | StatefulSet,
): Promise<string> {
  const labelSelector = selectorText(spec?.selector);
  const pods = await read.list<Pod>(`/api/v1/namespaces/${metadata.namespace}/pods`, {
    labelSelector,
  });
  const owned = pods.filter((pod) =>
    pod.metadata.ownerReferences?.some(({ controller, uid }) => controller && uid === metadata.uid),
  );
  const count = (phase: string) => owned.filter(({ status }) => status?.phase === phase).length;
  return `${count("Running")} Running / ${count("Pending")} Waiting / ${count("Succeeded")} Succeeded / ${count("Failed")} Failed`;
}
