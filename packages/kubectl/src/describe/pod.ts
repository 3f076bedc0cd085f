import { type Pod, podQosClass } from "@flotilla/api";
import { describeContainers, describeResources } from "./containers.ts";
import { describer } from "./describer.ts";
import { type Description, longTime } from "./description.ts";
import { describeSpread, tolerationTexts } from "./pod-template.ts";
import { describeVolumes } from "./volumes.ts";

export const pod = describer<Pod>({
  kind: "Pod",
  describe(object, out) {
    const { spec, status } = object;
    head(out, object);
    out.line(0, "IP:", status?.podIP);
    out.line(0, "IPs:", ...(status?.podIPs?.length ? [] : ["<none>"]));
    for (const { ip } of status?.podIPs ?? []) out.line(1, "IP:", ip);
    out.maybe(0, "Controlled By:", formatController(object));
    out.maybe(0, "NominatedNodeName:", status?.nominatedNodeName);

    if (spec?.resources) {
      out.line(0, "Resources:");
      describeResources(out, spec.resources, 1);
    }
    if (spec?.initContainers?.length) {
      describeContainers(out, "Init Containers", spec.initContainers, {
        statuses: status?.initContainerStatuses,
        pod: object,
      });
    }
    describeContainers(out, "Containers", spec?.containers ?? [], {
      statuses: status?.containerStatuses,
      pod: object,
    });
    if (spec?.ephemeralContainers?.length) {
      describeContainers(out, "Ephemeral Containers", spec.ephemeralContainers, {
        statuses: status?.ephemeralContainerStatuses,
        pod: object,
      });
    }

    conditions(out, object);
    describeVolumes(out, spec?.volumes);
    out.line(0, "QoS Class:", status?.qosClass ?? podQosClass(spec));
    out.labels("Node-Selectors", spec?.nodeSelector);
    out.values("Tolerations", tolerationTexts(spec?.tolerations));
    describeSpread(out, spec);
  },
});

function head(out: Description, { metadata, spec, status }: Pod): void {
  out.line(0, "Name:", metadata.name);
  out.line(0, "Namespace:", metadata.namespace);
  out.maybe(0, "Priority:", spec?.priority);
  out.maybe(0, "Priority Class Name:", spec?.priorityClassName);
  out.maybe(0, "Runtime Class Name:", spec?.runtimeClassName);
  out.maybe(0, "Service Account:", spec?.serviceAccountName);
  out.line(0, "Node:", spec?.nodeName ? `${spec.nodeName}/${status?.hostIP ?? ""}` : "<none>");
  if (status?.startTime) out.line(0, "Start Time:", longTime(status.startTime));
  out.labels("Labels", metadata.labels);
  out.annotations("Annotations", metadata.annotations);
  if (metadata.deletionTimestamp && status?.phase !== "Failed" && status?.phase !== "Succeeded") {
    out.line(0, "Status:", `Terminating (lasts ${out.since(metadata.deletionTimestamp)})`);
    out.line(0, "Termination Grace Period:", `${metadata.deletionGracePeriodSeconds}s`);
  } else {
    out.line(0, "Status:", status?.phase);
  }
  out.maybe(0, "Reason:", status?.reason);
  out.maybe(0, "Message:", status?.message);
  const profile = spec?.securityContext?.seccompProfile;
  if (!profile) return;
  out.line(0, "SeccompProfile:", profile.type);
  if (profile.type === "Localhost") out.line(0, "LocalhostProfile:", profile.localhostProfile);
}

function conditions(out: Description, { spec, status }: Pod): void {
  const all = status?.conditions ?? [];
  if (spec?.readinessGates?.length) {
    out.line(0, "Readiness Gates:");
    out.line(1, "Type", "Status");
    for (const { conditionType } of spec.readinessGates) {
      out.line(
        1,
        `${conditionType} `,
        `${all.find(({ type }) => type === conditionType)?.status ?? "<none>"} `,
      );
    }
  }
  if (all.length === 0) return;
  out.line(0, "Conditions:");
  out.line(1, "Type", "Status");
  for (const each of all) out.line(1, `${each.type} `, `${each.status} `);
}

/** Returns the object's controller, such as "ReplicaSet/web-1". */
export function formatController({ metadata }: { metadata: Pod["metadata"] }): string | undefined {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  return owner && `${owner.kind}/${owner.name}`;
}
