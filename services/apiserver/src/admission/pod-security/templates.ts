import type { KubeObject, PodSpec, ResourceDefinition } from "@flotilla/api";
import type { Subject } from "./check.ts";

type Kind = Pick<ResourceDefinition, "group" | "resource">;

/** Path of the pod template in each kind that has one. */
const TEMPLATES: Record<string, string> = {
  "/replicationcontrollers": "spec.template",
  "/podtemplates": "template",
  "apps/replicasets": "spec.template",
  "apps/deployments": "spec.template",
  "apps/statefulsets": "spec.template",
  "apps/daemonsets": "spec.template",
  "batch/jobs": "spec.template",
  "batch/cronjobs": "spec.jobTemplate.spec.template",
};

/**
 * Returns the path of the pod template in objects of this kind, or undefined if the kind has none.
 */
export const templatePath = ({ group, resource }: Kind): string | undefined =>
  TEMPLATES[`${group}/${resource}`];

/** Returns the pod template of an object, or undefined if it has none. */
export function getTemplate(kind: Kind, object: KubeObject): Subject | undefined {
  const template = templatePath(kind)
    ?.split(".")
    // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
    .reduce<any>((part, name) => part?.[name], object) as
    | { metadata?: Subject["metadata"]; spec?: PodSpec }
    | undefined;
  return template?.spec ? { metadata: template.metadata ?? {}, spec: template.spec } : undefined;
}
