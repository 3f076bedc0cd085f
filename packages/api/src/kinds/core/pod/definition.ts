import { rfc3339 } from "@flotilla/base";
import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
  wideColumn,
} from "../../../define.ts";
import type { SubresourceDefinition } from "../../../definition.ts";
import { isConditionTrue } from "../../../meta/conditions.ts";
import type { RowCondition } from "../../../table-types.ts";
import { ipWarnings } from "../../../validation/ip-warnings.ts";
import { NONE } from "../../cells.ts";
import {
  appArmorWarnings,
  applyAppArmorAnnotations,
  listContainers,
} from "../pod-spec/app-armor.ts";
import { defaultPodOnly, defaultPodTemplate } from "../pod-spec/defaults.ts";
import { podQosClass } from "../pod-spec/resources.ts";
import { type Pod, Pods } from "../types.ts";
import { summarizePod } from "./columns.ts";
import { mergeLabelKeys } from "./match-label-keys.ts";
import { keepAllButResources, keepMetadata, validatePodResize } from "./resize.ts";
import { isPodTerminal } from "./state.ts";
import { validatePodStatusUpdate } from "./status-validation.ts";
import {
  podWarnings,
  validateEphemeralUpdate,
  validatePod,
  validatePodCreate,
  validatePodUpdate,
} from "./validation.ts";

const completed = (reason: string, message: string) => [
  { type: "Completed", status: "True", reason, message },
];
const TERMINAL_CONDITIONS: Record<string, RowCondition[]> = {
  Succeeded: completed("Succeeded", "The pod has completed successfully."),
  Failed: completed("Failed", "The pod failed."),
};

const connect = (
  name: string,
  kind: string,
  verbs: SubresourceDefinition["verbs"],
): SubresourceDefinition => ({
  name,
  kind,
  verbs,
  style: "connect",
});

export const pods = defineResource(Pods, {
  shortNames: ["po"],
  categories: ["all"],
  subresources: [
    connect("attach", "PodAttachOptions", ["create", "get"]),
    { name: "binding", kind: "Binding", verbs: ["create"], style: "create" },
    {
      name: "ephemeralcontainers",
      kind: "Pod",
      verbs: ["get", "patch", "update"],
      style: "object",
      strategy: {
        // Only the list of ephemeral containers may change.
        prepareForUpdate(pod, old) {
          const added = pod.spec?.ephemeralContainers;
          const { ephemeralContainers: _, ...others } = old.spec;
          pod.spec = { ...others, ...(added ? { ephemeralContainers: added } : {}) };
          pod.status = old.status;
          keepMetadata(pod, old);
        },
        validateUpdate: validateEphemeralUpdate,
      },
    },
    {
      name: "eviction",
      kind: "Eviction",
      group: "policy",
      version: "v1",
      verbs: ["create"],
      style: "create",
    },
    connect("exec", "PodExecOptions", ["create", "get"]),
    connect("log", "Pod", ["get"]),
    connect("portforward", "PodPortForwardOptions", ["create", "get"]),
    connect("proxy", "PodProxyOptions", ["create", "delete", "get", "patch", "update"]),
    {
      name: "resize",
      kind: "Pod",
      verbs: ["get", "patch", "update"],
      style: "object",
      strategy: { prepareForUpdate: keepAllButResources, validateUpdate: validatePodResize },
    },
    {
      ...statusSubresource<Pod>("Pod", {
        prepareForUpdate(pod, old) {
          if (pod.status && old.status?.qosClass) pod.status.qosClass ||= old.status.qosClass;
          keepObservedGenerations(pod, old);
        },
        validateUpdate: validatePodStatusUpdate,
        warnings: addressWarnings,
      }),
      fixedMetadata: ["ownerReferences"],
    },
  ],
  table: [
    nameColumn(),
    column("Ready", (pod, nowMs) => summarizePod(pod, nowMs).ready),
    column("Status", (pod, nowMs) => summarizePod(pod, nowMs).status),
    column("Restarts", (pod, nowMs) => summarizePod(pod, nowMs).restarts),
    ageColumn(),
    wideColumn("IP", (pod) => pod.status?.podIPs?.[0]?.ip || pod.status?.podIP || NONE),
    wideColumn("Node", (pod) => pod.spec?.nodeName || NONE),
    wideColumn("Nominated Node", (pod) => pod.status?.nominatedNodeName || NONE),
    wideColumn("Readiness Gates", readinessGates),
  ],
  defaults(pod) {
    pod.spec ??= { containers: [] };
    syncAddresses(pod);
    if ((pod.spec.terminationGracePeriodSeconds ?? 0) < 0) {
      pod.spec.terminationGracePeriodSeconds = 1;
    }
    defaultPodOnly(pod.spec);
    defaultPodTemplate(pod);
  },
  rowConditions: ({ status }) => (status?.phase ? TERMINAL_CONDITIONS[status.phase] : undefined),
  strategy: {
    tracksGeneration: true,
    prepareForCreate(pod, { nowMs }, warn) {
      mergeLabelKeys(pod);
      const { annotations = {} } = pod.metadata;
      for (const text of listContainers(pod.spec).flatMap((each) =>
        appArmorWarnings(each, pod.spec, annotations, ""),
      )) {
        warn(text);
      }
      applyAppArmorAnnotations(pod.spec, annotations);
      pod.status = { phase: "Pending", qosClass: podQosClass(pod.spec) };
      const gated = (pod.spec?.schedulingGates?.length ?? 0) > 0;
      if (gated) {
        const message = "Scheduling is blocked due to non-empty scheduling gates";
        const lastTransitionTime = rfc3339(nowMs);
        pod.status.conditions = [
          {
            type: "PodScheduled",
            status: "False",
            reason: "SchedulingGated",
            message,
            lastTransitionTime,
          },
        ];
      }
    },
    validate: validatePod,
    validateCreate: validatePodCreate,
    validateUpdate: validatePodUpdate,
    warnings: podWarnings,
    gracePeriodSeconds(pod, requested) {
      if (!pod.spec?.nodeName || isPodTerminal(pod)) return 0;
      const graceSeconds = requested ?? pod.spec.terminationGracePeriodSeconds ?? 30;
      return graceSeconds < 0 ? 1 : graceSeconds;
    },
  },
  selectableFields: {
    "spec.nodeName": (pod) => pod.spec?.nodeName ?? "",
    // This is the name that the field had before version v1.
    "spec.host": (pod) => pod.spec?.nodeName ?? "",
    "spec.restartPolicy": (pod) => pod.spec?.restartPolicy ?? "",
    "spec.schedulerName": (pod) => pod.spec?.schedulerName ?? "",
    "spec.serviceAccountName": (pod) => pod.spec?.serviceAccountName ?? "",
    "spec.hostNetwork": (pod) => String(pod.spec?.hostNetwork ?? false),
    "status.phase": (pod) => pod.status?.phase ?? "",
    "status.podIP": (pod) => pod.status?.podIPs?.[0]?.ip ?? pod.status?.podIP ?? "",
    "status.podIPs": (pod) => pod.status?.podIPs?.[0]?.ip ?? pod.status?.podIP ?? "",
    "status.nominatedNodeName": (pod) => pod.status?.nominatedNodeName ?? "",
  },
});

/**
 * Makes podIP the first of podIPs. If they differ, podIP wins, since old kubelets only know that
 * one.
 */
function syncAddresses({ status }: Pod): void {
  if (status?.podIP && status.podIPs?.[0]?.ip !== status.podIP) {
    status.podIPs = [{ ip: status.podIP }];
  } else if (status?.podIPs?.[0]?.ip) {
    status.podIP = status.podIPs[0].ip;
  }
}

function addressWarnings({ status }: Pod): string[] {
  return (["podIPs", "hostIPs"] as const).flatMap((list) =>
    (status?.[list] ?? []).flatMap(({ ip = "" }, index) =>
      ipWarnings(ip, `status.${list}[${index}].ip`),
    ),
  );
}

/**
 * Keeps the stored observedGenerations (KEP-5067) if an older client sends a status without them.
 */
function keepObservedGenerations({ status }: Pod, old: Pod): void {
  if (!status) return;
  if (old.status?.observedGeneration) status.observedGeneration ||= old.status.observedGeneration;
  const before = [...(old.status?.conditions ?? [])];
  for (const condition of status.conditions ?? []) {
    // A type may occur more than once: the first new condition is matched with the first stored
    // one, and so on.
    const at = before.findIndex(({ type }) => type === condition.type);
    const [same] = at < 0 ? [] : before.splice(at, 1);
    if (same?.observedGeneration) condition.observedGeneration ||= same.observedGeneration;
  }
}

function readinessGates(pod: Pod): string {
  const gates = pod.spec?.readinessGates ?? [];
  if (gates.length === 0) return NONE;
  const open = gates.filter((gate) => isConditionTrue(pod.status?.conditions, gate.conditionType));
  return `${open.length}/${gates.length}`;
}
