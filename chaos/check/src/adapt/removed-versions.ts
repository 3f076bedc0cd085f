// Converts objects of API versions that older clusters still serve. See
// https://kubernetes.io/docs/reference/using-api/deprecation-guide/.
import type { KubeObject } from "@flotilla/api";
import * as z from "zod";
import { describeObject } from "../copies/relocate.ts";
import type { Change, Draft } from "./draft.ts";

const BETA_WORKLOAD = /^(extensions\/v1beta1|apps\/v1beta[12]) (Deployment|\w+Set)$/;
const BETA_INGRESS = /^(extensions|networking\.k8s\.io)\/v1beta1 Ingress$/;
const SUCCESSORS: [type: RegExp, apiVersion: string][] = [
  [BETA_WORKLOAD, "apps/v1"],
  [BETA_INGRESS, "networking.k8s.io/v1"],
  [/^autoscaling\/v2beta2 /, "autoscaling/v2"],
  [/^batch\/v(1beta1|2alpha1) CronJob$/, "batch/v1"],
  [/^policy\/v1beta1 PodDisruptionBudget$/, "policy/v1"],
  [/^rbac\.authorization\.k8s\.io\/v1beta1 /, "rbac.authorization.k8s.io/v1"],
  [/^scheduling\.k8s\.io\/v1beta1 /, "scheduling.k8s.io/v1"],
];

const CONVERTED: Change = {
  action: "Converted from an API version that Kubernetes no longer serves",
  meaning: "A current cluster rejects these manifests.",
};

const backend = z
  .object({ serviceName: z.string(), servicePort: z.union([z.number(), z.string()]) })
  .transform(({ serviceName: name, servicePort: port }) => ({
    service: { name, port: typeof port === "number" ? { number: port } : { name: port } },
  }));
const path = z
  .looseObject({ backend })
  .transform((fields) => ({ pathType: "ImplementationSpecific", ...fields }));
const rule = z.looseObject({ http: z.object({ paths: z.array(path) }).optional() });
const INGRESS_SPEC = z
  .looseObject({ backend: backend.optional(), rules: z.array(rule).optional() })
  .transform(({ backend, ...fields }) => ({
    ...fields,
    ...(backend && { defaultBackend: backend }),
  }));

/** In the beta versions, the selector defaults to the labels of the template. */
const WORKLOAD_SPEC = z
  .looseObject({
    template: z.looseObject({ metadata: z.looseObject({ labels: z.unknown() }) }),
  })
  .transform((spec) => ({ selector: { matchLabels: spec.template.metadata.labels }, ...spec }));

export function upgradeVersion(object: KubeObject & { spec?: unknown }, draft: Draft): void {
  const type = `${object.apiVersion} ${object.kind}`;
  const [pattern, successor] = SUCCESSORS.find(([each]) => each.test(type)) ?? [];
  if (!successor) return;

  draft.report(CONVERTED, `${describeObject(object)} (${object.apiVersion})`);
  object.apiVersion = successor;
  // What doesn't fit stays as it is, for the decoder to report.
  if (pattern === BETA_INGRESS) {
    object.spec = INGRESS_SPEC.safeParse(object.spec).data ?? object.spec;
  }
  if (pattern === BETA_WORKLOAD) {
    object.spec = WORKLOAD_SPEC.safeParse(object.spec).data ?? object.spec;
  }
}
