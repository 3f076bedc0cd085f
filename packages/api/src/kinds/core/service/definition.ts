import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
  wideColumn,
} from "../../../define.ts";
import { asPrefix, dns1123LabelErrors } from "../../../names.ts";
import { loadBalancerWarnings } from "../../../validation/ip-warnings.ts";
import { balancerAddresses, formatLabels, NONE } from "../../cells.ts";
import { type Service, Services } from "../types.ts";
import { checkClusterIps } from "./addresses.ts";
import { validateServiceStatus } from "./load-balancer.ts";
import { isExternallyAccessible, needsInternalTrafficPolicy } from "./traits.ts";
import { dropTypeDependentFields, keepAllocated, normalizeClusterIps } from "./update.ts";
import { validateService, validateServiceUpdate } from "./validation.ts";
import { serviceWarnings } from "./warnings.ts";

export const services = defineResource(Services, {
  shortNames: ["svc"],
  categories: ["all"],
  verbs: ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"],
  subresources: [
    {
      name: "proxy",
      kind: "ServiceProxyOptions",
      verbs: ["create", "delete", "get", "patch", "update"],
      style: "connect",
    },
    statusSubresource<Service>("Service", {
      validateUpdate: validateServiceStatus,
      warnings: loadBalancerWarnings,
    }),
  ],
  table: [
    nameColumn(),
    column("Type", (service) => service.spec?.type ?? ""),
    column("Cluster-IP", (service) => service.spec?.clusterIP || NONE),
    column("External-IP", externalIp),
    column("Port(s)", ports),
    ageColumn(),
    wideColumn("Selector", (service) => formatLabels(service.spec?.selector)),
  ],
  defaults(service) {
    const spec = (service.spec ??= {});
    spec.type ||= "ClusterIP";
    spec.sessionAffinity ||= "None";
    if (spec.sessionAffinity === "ClientIP") {
      spec.sessionAffinityConfig ??= {};
      spec.sessionAffinityConfig.clientIP ??= {};
      spec.sessionAffinityConfig.clientIP.timeoutSeconds ??= 10_800;
    }
    if (spec.sessionAffinity === "None") delete spec.sessionAffinityConfig;
    if (needsInternalTrafficPolicy(spec)) spec.internalTrafficPolicy ??= "Cluster";
    if (isExternallyAccessible(spec)) spec.externalTrafficPolicy ||= "Cluster";
    if (spec.type === "LoadBalancer") {
      spec.allocateLoadBalancerNodePorts ??= true;
      for (const ingress of service.status?.loadBalancer?.ingress ?? []) {
        if (ingress.ip) ingress.ipMode ??= "VIP";
      }
    }
    for (const port of spec.ports ?? []) {
      port.protocol ||= "TCP";
      if (port.targetPort === undefined || port.targetPort === 0 || port.targetPort === "") {
        port.targetPort = port.port ?? 0;
      }
    }
  },
  strategy: {
    allowCreateOnUpdate: true,
    nameErrors: (name, { isPrefix }) => dns1123LabelErrors(isPrefix ? asPrefix(name) : name),
    prepareForCreate(service) {
      service.status = { loadBalancer: {} };
      normalizeClusterIps(service.spec, undefined);
      checkClusterIps(service, undefined);
    },
    prepareForUpdate(service, old) {
      const spec = service.spec;
      const before = old.spec ?? {};
      keepAllocated(spec, before);
      normalizeClusterIps(spec, before);
      dropTypeDependentFields(spec, before);
      // Only load balancers have addresses in their status.
      if (spec.type !== "LoadBalancer") service.status = { ...service.status, loadBalancer: {} };
      checkClusterIps(service, old);
    },
    checksUpdateFirst: true,
    validate: validateService,
    validateUpdate: validateServiceUpdate,
    warnings: serviceWarnings,
  },
  // The policy means nothing for an ExternalName. It counts again if the Service gets another type
  // by a patch.
  withoutHidden(service) {
    if (service.spec?.type !== "ExternalName" || service.spec.internalTrafficPolicy === undefined) {
      return service;
    }
    const { internalTrafficPolicy: _, ...spec } = service.spec;
    return { ...service, spec };
  },
  selectableFields: {
    "spec.clusterIP": (service) => service.spec?.clusterIP ?? "",
    "spec.type": (service) => service.spec?.type ?? "",
  },
});

function externalIp(service: Service): string {
  const { type, externalIPs = [], externalName } = service.spec ?? {};
  if (type === "ExternalName") return externalName ?? "";
  const ingress = balancerAddresses(service.status?.loadBalancer?.ingress);
  if (type === "LoadBalancer") return [...ingress, ...externalIPs].join(",") || "<pending>";
  return externalIPs.join(",") || NONE;
}

function ports(service: Service): string {
  const all = service.spec?.ports ?? [];
  return (
    all
      .map(
        ({ port, nodePort, protocol }) =>
          `${port}${nodePort ? `:${nodePort}` : ""}/${protocol ?? "TCP"}`,
      )
      .join(",") || NONE
  );
}
