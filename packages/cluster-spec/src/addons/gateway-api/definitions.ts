import type { CustomResourceDefinition } from "@flotilla/api";
import { gateway, gatewayClass, referenceGrant } from "./gateways.ts";
import { grpcRoute, httpRoute } from "./routes.ts";
import { object, type Schema } from "./schema.ts";

const GROUP = "gateway.networking.k8s.io";
/** The Gateway API release. The CRDs have it as an annotation, for tools that check it. */
const RELEASE = "v1.4.0";

const age = { name: "Age", type: "date", jsonPath: ".metadata.creationTimestamp" };
const column = (name: string, jsonPath: string) => ({ name, type: "string", jsonPath });
const condition = (type: string) => column(type, `.status.conditions[?(@.type=="${type}")].status`);
const hostnames = column("Hostnames", ".spec.hostnames");

interface Options {
  plural: string;
  shortNames?: string[];
  scope?: "Cluster";
  /** The served versions. The first one is stored. */
  versions?: string[];
  columns: object[];
}

function definition(
  kind: string,
  fields: Record<string, Schema>,
  options: Options,
): CustomResourceDefinition {
  const {
    plural,
    shortNames,
    scope = "Namespaced",
    versions = ["v1", "v1beta1"],
    columns,
  } = options;

  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: {
      name: `${plural}.${GROUP}`,
      annotations: {
        // The API server rejects CRDs in Kubernetes API groups without this annotation.
        "api-approved.kubernetes.io": "https://github.com/kubernetes-sigs/gateway-api/pull/4530",
        "gateway.networking.k8s.io/bundle-version": RELEASE,
        "gateway.networking.k8s.io/channel": "standard",
      },
    },
    spec: {
      group: GROUP,
      scope,
      names: {
        kind,
        listKind: `${kind}List`,
        plural,
        singular: kind.toLowerCase(),
        shortNames,
        categories: ["gateway-api"],
      },
      versions: versions.map((name, i) => ({
        name,
        served: true,
        storage: i === 0,
        schema: {
          openAPIV3Schema: object({
            apiVersion: { type: "string" },
            kind: { type: "string" },
            metadata: { type: "object" },
            ...fields,
          }),
        },
        ...("status" in fields ? { subresources: { status: {} } } : {}),
        additionalPrinterColumns: columns,
      })),
    },
  } as CustomResourceDefinition;
}

/**
 * The standard kinds of the Gateway API. Controllers that users install need them, too, so the
 * schemas are complete.
 */
export const gatewayApi: CustomResourceDefinition[] = [
  definition("GatewayClass", gatewayClass, {
    plural: "gatewayclasses",
    shortNames: ["gc"],
    scope: "Cluster",
    columns: [
      column("Controller", ".spec.controllerName"),
      condition("Accepted"),
      age,
      { ...column("Description", ".spec.description"), priority: 1 },
    ],
  }),
  definition("Gateway", gateway, {
    plural: "gateways",
    shortNames: ["gtw"],
    columns: [
      column("Class", ".spec.gatewayClassName"),
      column("Address", ".status.addresses[*].value"),
      condition("Programmed"),
      age,
    ],
  }),
  definition("HTTPRoute", httpRoute, { plural: "httproutes", columns: [hostnames, age] }),
  definition("GRPCRoute", grpcRoute, {
    plural: "grpcroutes",
    versions: ["v1"],
    columns: [hostnames, age],
  }),
  definition("ReferenceGrant", referenceGrant, {
    plural: "referencegrants",
    shortNames: ["refgrant"],
    versions: ["v1beta1", "v1"],
    columns: [age],
  }),
];
