/** Exposes workloads with spec.replicas as autoscaling/v1 Scale. */
import { ageColumn, column, defineResource, nameColumn } from "../../../define.ts";
import type { ResourceDefinition, ScaleView } from "../../../definition.ts";
import { virtualType } from "../../../resource-type.ts";
import { formatLabelSelector } from "../../../selectors.ts";
import type { KubeObject, LabelSelector } from "../../../types.ts";

interface Scalable extends KubeObject {
  spec?: { replicas?: number; selector?: LabelSelector };
  status?: { replicas?: number };
}

export const replicasScale: ScaleView = {
  path: ["spec", "replicas"],
  get(obj: Scalable): KubeObject {
    const { name, namespace, uid, resourceVersion, creationTimestamp } = obj.metadata;
    return {
      kind: "Scale",
      apiVersion: "autoscaling/v1",
      metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
      // Zero is omitted, as upstream does.
      spec: obj.spec?.replicas ? { replicas: obj.spec.replicas } : {},
      status: {
        replicas: obj.status?.replicas ?? 0,
        selector: formatLabelSelector(obj.spec?.selector),
      },
    };
  },
  set(obj: Scalable, scale: KubeObject): void {
    obj.spec = { ...obj.spec, replicas: (scale as Scalable).spec?.replicas ?? 0 };
  },
};

/**
 * autoscaling/v1 Scale, the kind of the subresource "scale". It is defined for its table columns;
 * there is no resource "scales".
 */
export const scales: ResourceDefinition<Scalable> = defineResource(
  virtualType<Scalable>("autoscaling", "v1", "scales", "Scale"),
  {
    table: [
      nameColumn(),
      column("Desired", ({ spec }) => spec?.replicas ?? 0, { type: "integer" }),
      column("Available", ({ status }) => status?.replicas ?? 0, { type: "integer" }),
      ageColumn(),
    ],
  },
);
