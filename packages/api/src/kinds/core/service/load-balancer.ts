/** Validates the fields and the status that only Services of type LoadBalancer have. */
import { parseIp } from "@flotilla/base";
import type { FieldErrors } from "../../../field-error.ts";
import { dns1123SubdomainErrors, qualifiedNameErrors } from "../../../names.ts";
import { cidrErrors, ipErrors } from "../../../validation/ip.ts";
import type { Node, Service } from "../types.ts";

const ONLY_LOAD_BALANCER = "may only be used when `type` is 'LoadBalancer'";
const SOURCE_RANGES_ANNOTATION = "service.beta.kubernetes.io/load-balancer-source-ranges";

/**
 * Returns the client CIDRs allowed to use a Service's load balancer, from the field or else the
 * annotation. An empty list allows all.
 */
export function getSourceRanges({ metadata, spec }: Service): string[] {
  const annotation = metadata.annotations?.[SOURCE_RANGES_ANNOTATION]?.trim();
  const ranges = spec?.loadBalancerSourceRanges?.length
    ? spec.loadBalancerSourceRanges
    : (annotation || undefined)?.split(",");
  return (ranges ?? []).map((range) => range.trim());
}

const EXCLUDED_LABEL = "node.kubernetes.io/exclude-from-external-load-balancers";
const TO_BE_DELETED_TAINT = "ToBeDeletedByClusterAutoscaler";

/**
 * Returns whether load balancers send traffic to a node. Nodes that aren't ready are included, as
 * in upstream's service controller, because health checks determine which nodes are serving.
 */
export const isExternallyAccessible = ({ metadata, spec }: Node): boolean =>
  metadata.labels?.[EXCLUDED_LABEL] === undefined &&
  !spec?.taints?.some(({ key }) => key === TO_BE_DELETED_TAINT);

/**
 * The port of kube-proxy's health check, which reports whether the node can serve Service traffic.
 */
export const KUBE_PROXY_HEALTH_PORT = 10256;

export function validateLoadBalancing(service: Service, errors: FieldErrors): void {
  const spec = service.spec ?? {};
  const isLoadBalancer = spec.type === "LoadBalancer";
  validateSourceRanges(service, isLoadBalancer, errors);
  const { allocateLoadBalancerNodePorts: allocate } = spec;
  if (allocate !== undefined && !isLoadBalancer) {
    errors.forbidden("spec.allocateLoadBalancerNodePorts", ONLY_LOAD_BALANCER);
  }
  if (allocate === undefined && isLoadBalancer) errors.required("allocateLoadBalancerNodePorts");
  validateClass(spec, errors);
}

export function validateClass(
  { type, loadBalancerClass }: NonNullable<Service["spec"]>,
  errors: FieldErrors,
): void {
  if (loadBalancerClass === undefined) return;
  if (type !== "LoadBalancer") {
    errors.forbidden("spec.loadBalancerClass", ONLY_LOAD_BALANCER);
  } else {
    errors.invalidEach(
      "spec.loadBalancerClass",
      loadBalancerClass,
      qualifiedNameErrors(loadBalancerClass),
    );
  }
}

/**
 * Validates a load balancer's source ranges. They come from the field, or else from the annotation
 * that it replaced. Whitespace around a CIDR is accepted.
 */
function validateSourceRanges(
  { metadata, spec }: Service,
  isLoadBalancer: boolean,
  errors: FieldErrors,
): void {
  const ranges = spec?.loadBalancerSourceRanges ?? [];
  const annotation = metadata.annotations?.[SOURCE_RANGES_ANNOTATION];

  if (ranges.length > 0) {
    if (!isLoadBalancer) errors.forbidden("spec.LoadBalancerSourceRanges", ONLY_LOAD_BALANCER);
    ranges.forEach((range, index) => {
      const path = ["spec", "loadBalancerSourceRanges"];
      errors.invalidIfNew(
        `spec.LoadBalancerSourceRanges[${index}]`,
        range.trim(),
        cidrErrors(range.trim()),
        path,
      );
    });
  } else if (annotation !== undefined) {
    const field = `metadata.annotations[${SOURCE_RANGES_ANNOTATION}]`;
    if (!isLoadBalancer) errors.forbidden(field, ONLY_LOAD_BALANCER);

    const bad =
      annotation.trim() !== "" &&
      annotation.split(",").some((range) => cidrErrors(range.trim()).length > 0);
    const problem = "must be a comma separated list of CIDRs e.g. 192.168.0.0/16,10.0.0.0/8";
    if (bad) {
      errors.invalidIfNew(
        field,
        annotation,
        [problem],
        ["metadata", "annotations", SOURCE_RANGES_ANNOTATION],
      );
    }
  }
}

export function validateServiceStatus(
  { spec, status }: Service,
  _old: Service,
  errors: FieldErrors,
): void {
  const ingress = status?.loadBalancer?.ingress ?? [];
  if (ingress.length > 0 && spec?.type !== "LoadBalancer") {
    return errors.forbidden(
      "status.loadBalancer.ingress",
      "may only be used when `spec.type` is 'LoadBalancer'",
    );
  }
  ingress.forEach(({ ip, ipMode, hostname }, index) => {
    const at = `status.loadBalancer.ingress[${index}]`;
    validateIngressAddress(ip, ipMode, at, errors);
    if (hostname) validateIngressHost(hostname, `${at}.hostname`, errors);
  });
}

function validateIngressAddress(
  ip: string | undefined,
  mode: string | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (ip) errors.invalidIfNew(`${field}.ip`, ip, ipErrors(ip));
  if (ip && mode === undefined) {
    errors.required(`${field}.ipMode`, "must be specified when `ip` is set");
  }
  if (!ip && mode !== undefined) {
    errors.forbidden(`${field}.ipMode`, "may not be specified when `ip` is not set");
  } else if (mode !== undefined && mode !== "VIP" && mode !== "Proxy") {
    errors.notSupported(`${field}.ipMode`, mode, ["Proxy", "VIP"]);
  }
}

/** Validates a hostname in a load balancer's status. */
export function validateIngressHost(hostname: string, field: string, errors: FieldErrors): void {
  errors.invalidEach(field, hostname, dns1123SubdomainErrors(hostname));
  if (parseIp(hostname)) errors.invalid(field, hostname, "must be a DNS name, not an IP address");
}
