import { type CustomResourceDefinition, resourceType } from "@flotilla/api";
import { object, type Schema } from "../gateway-api/schema.ts";
import { serviceExport, serviceImport } from "./multi-cluster-services.ts";
import { clusterTaintPolicy, overridePolicy, propagationPolicy } from "./policies.ts";
import { cluster, resourceBinding, work } from "./work.ts";

const age = { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" };
const column = (name: string, jsonPath: string, priority?: number) => ({
  name,
  type: "string",
  jsonPath,
  ...(priority ? { priority } : {}),
});
const condition = (name: string, type: string) =>
  column(name, `.status.conditions[?(@.type=="${type}")].status`);
const AGE = { ...age, name: "AGE" };

interface Options {
  group: string;
  plural: string;
  version?: string;
  shortNames?: string[];
  columns: object[];
  /** Whether the resource is cluster-scoped. */
  global?: true;
}

function definition(
  kind: string,
  fields: Record<string, Schema>,
  options: Options,
): CustomResourceDefinition {
  const { group, plural, version = "v1alpha1", shortNames, columns, global } = options;
  const schema = object({
    apiVersion: { type: "string" },
    kind: { type: "string" },
    metadata: { type: "object" },
    ...fields,
  });

  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      scope: global ? "Cluster" : "Namespaced",
      names: {
        kind,
        listKind: `${kind}List`,
        plural,
        singular: kind.toLowerCase(),
        shortNames,
        categories: ["karmada-io"],
      },
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          schema: { openAPIV3Schema: schema },
          additionalPrinterColumns: columns,
          ...("status" in fields ? { subresources: { status: {} } } : {}),
        },
      ],
    },
  } as CustomResourceDefinition;
}

const policyColumns = [
  column("CONFLICT-RESOLUTION", ".spec.conflictResolution"),
  column("PRIORITY", ".spec.priority"),
  AGE,
];
const bindingColumns = [
  condition("SCHEDULED", "Scheduled"),
  condition("FULLYAPPLIED", "FullyApplied"),
  AGE,
];
const POLICY = "policy.karmada.io";
const WORK = "work.karmada.io";
const SERVICES = "multicluster.x-k8s.io";

export const ClusterTaintPolicies = resourceType(
  POLICY,
  "v1alpha1",
  "clustertaintpolicies",
  "ClusterTaintPolicy",
  { namespaced: false },
);

/**
 * The federation CRDs: Karmada's, and those for multi-cluster Services (KEP-1645). The schemas only
 * have the implemented fields, so the API server warns about all others, and kubectl rejects them.
 */
export const federationApi: CustomResourceDefinition[] = [
  definition("Cluster", cluster, {
    group: "cluster.karmada.io",
    plural: "clusters",
    global: true,
    columns: [
      ...[
        column("Version", ".status.kubernetesVersion"),
        column("Mode", ".spec.syncMode"),
        condition("Ready", "Ready"),
        age,
      ],
      ...[
        column("Zones", ".spec.zones[*]", 1),
        column("Region", ".spec.region", 1),
        column("Provider", ".spec.provider", 1),
      ],
      column("API-Endpoint", ".spec.apiEndpoint", 1),
    ],
  }),
  definition("PropagationPolicy", propagationPolicy, {
    group: POLICY,
    plural: "propagationpolicies",
    shortNames: ["pp"],
    columns: policyColumns,
  }),
  definition("ClusterPropagationPolicy", propagationPolicy, {
    group: POLICY,
    plural: "clusterpropagationpolicies",
    shortNames: ["cpp"],
    global: true,
    columns: policyColumns,
  }),
  definition("OverridePolicy", overridePolicy, {
    group: POLICY,
    plural: "overridepolicies",
    shortNames: ["op"],
    columns: [age],
  }),
  definition("ClusterOverridePolicy", overridePolicy, {
    group: POLICY,
    plural: "clusteroverridepolicies",
    shortNames: ["cop"],
    global: true,
    columns: [age],
  }),
  definition("ClusterTaintPolicy", clusterTaintPolicy, {
    group: POLICY,
    plural: "clustertaintpolicies",
    global: true,
    columns: [age],
  }),
  definition("ResourceBinding", resourceBinding, {
    group: WORK,
    plural: "resourcebindings",
    version: "v1alpha2",
    shortNames: ["rb"],
    columns: bindingColumns,
  }),
  definition("ClusterResourceBinding", resourceBinding, {
    group: WORK,
    plural: "clusterresourcebindings",
    version: "v1alpha2",
    shortNames: ["crb"],
    global: true,
    columns: bindingColumns,
  }),
  definition("Work", work, {
    group: WORK,
    plural: "works",
    shortNames: ["wk"],
    columns: [
      column("WORKLOAD-KIND", ".spec.workload.manifests[*].kind"),
      condition("APPLIED", "Applied"),
      AGE,
    ],
  }),
  definition("ServiceExport", serviceExport, {
    group: SERVICES,
    plural: "serviceexports",
    shortNames: ["svcex"],
    columns: [age],
  }),
  definition("ServiceImport", serviceImport, {
    group: SERVICES,
    plural: "serviceimports",
    shortNames: ["svcim"],
    columns: [column("Type", ".spec.type"), column("IP", ".spec.ips[*]"), age],
  }),
];

/**
 * Fails objects over from an unhealthy cluster to others. Users can change or delete this policy.
 */
export const failoverPolicy = {
  apiVersion: `${POLICY}/v1alpha1`,
  kind: "ClusterTaintPolicy",
  metadata: { name: "failover" },
  spec: {
    addOnConditions: [{ conditionType: "Ready", operator: "NotIn", statusValues: ["True"] }],
    removeOnConditions: [{ conditionType: "Ready", operator: "In", statusValues: ["True"] }],
    taints: [{ key: "cluster.karmada.io/not-ready", effect: "NoExecute" }],
  },
};
