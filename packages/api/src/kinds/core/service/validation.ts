/**
 * Validates Services (upstream: ValidateService). The API server allocates their addresses and node
 * ports.
 */

import type { FieldErrors } from "../../../field-error.ts";
import { internalForm } from "../../../internal/form.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { validateLabels } from "../../../meta/validate.ts";
import {
  dns1123LabelErrors,
  dns1123SubdomainErrors,
  portNumberErrors,
  qualifiedNameErrors,
} from "../../../names.ts";
import { FIELD_IMMUTABLE, oneOf } from "../../../validation/common.ts";
import { ipErrors, specialIpErrors } from "../../../validation/ip.ts";
import { validatePort } from "../pod-spec/validation/probe.ts";
import type { Service } from "../types.ts";
import { validateAddressesUpdate } from "./addresses.ts";
import { validateClass, validateLoadBalancing } from "./load-balancer.ts";
import {
  isExternallyAccessible,
  isHeadless,
  needsHealthCheck,
  needsInternalTrafficPolicy,
} from "./traits.ts";
import { HINTS, TOPOLOGY_MODE } from "./warnings.ts";

export type ServiceSpec = NonNullable<Service["spec"]>;
type ServicePort = NonNullable<ServiceSpec["ports"]>[number];

const TYPES = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
const PROTOCOLS = ["SCTP", "TCP", "UDP"];
const TRAFFIC_POLICIES = ["Cluster", "Local"];
const DISTRIBUTIONS = ["PreferClose", "PreferSameZone", "PreferSameNode"];
const MAX_AFFINITY_SECONDS = 86_400;

export function validateService(service: Service, errors: FieldErrors): void {
  const spec = service.spec ?? {};
  const ports = spec.ports ?? [];

  const { [HINTS]: hints, [TOPOLOGY_MODE]: mode } = service.metadata.annotations ?? {};
  if (hints !== undefined && mode !== undefined && hints !== mode) {
    errors.invalid(
      `metadata.annotations[${TOPOLOGY_MODE}]`,
      mode,
      `must match annotations[${HINTS}] when both are specified`,
    );
  }

  if (ports.length === 0 && !isHeadless(spec) && spec.type !== "ExternalName") {
    errors.required("spec.ports");
  }
  validateByType(spec, errors);

  const names = new Set<string>();
  ports.forEach((port, index) => {
    validateServicePort(port, names, ports.length > 1, `spec.ports[${index}]`, errors);
  });

  validateLabels(spec.selector, "spec.selector", errors);
  validateAffinity(spec, errors);
  (spec.externalIPs ?? []).forEach((ip, index) => {
    const problems = ipErrors(ip);
    errors.invalidIfNew(`spec.externalIPs[${index}]`, ip, problems);
    if (problems.length === 0) {
      errors.invalidEach(`spec.externalIPs[${index}]`, ip, specialIpErrors(ip));
    }
  });

  oneOf("spec.type", spec.type, TYPES, errors);
  if (spec.type === "ClusterIP") {
    ports.forEach(({ nodePort }, index) => {
      if (nodePort) {
        errors.forbidden(
          `spec.ports[${index}].nodePort`,
          "may not be used when `type` is 'ClusterIP'",
        );
      }
    });
  }

  validateUnique(ports, errors);
  validateLoadBalancing(service, errors);
  validateTraffic(spec, errors);
}

function validateByType(spec: ServiceSpec, errors: FieldErrors): void {
  if ((spec.type === "LoadBalancer" || spec.type === "NodePort") && isHeadless(spec)) {
    errors.invalid(
      "spec.clusterIPs[0]",
      "None",
      `may not be set to 'None' for ${spec.type} services`,
    );
  }
  if (spec.type !== "ExternalName") return;
  if ((spec.clusterIPs ?? []).length > 0) {
    errors.forbidden("spec.clusterIPs", "may not be set for ExternalName services");
  }
  if ((spec.ipFamilies ?? []).length > 0) {
    errors.forbidden("spec.ipFamilies", "may not be set for ExternalName services");
  }
  if (spec.ipFamilyPolicy !== undefined) {
    errors.forbidden("spec.ipFamilyPolicy", "may not be set for ExternalName services");
  }
  // A fully qualified name may end in a dot.
  const name = (spec.externalName ?? "").replace(/\.$/, "");
  if (name === "") {
    errors.required("spec.externalName");
  } else {
    errors.invalidEach("spec.externalName", name, dns1123SubdomainErrors(name));
  }
}

function validateServicePort(
  port: ServicePort,
  names: Set<string>,
  needsName: boolean,
  field: string,
  errors: FieldErrors,
): void {
  if (port.name) {
    errors.invalidEach(`${field}.name`, port.name, dns1123LabelErrors(port.name));
    if (names.has(port.name)) errors.duplicate(`${field}.name`, port.name);
    names.add(port.name);
  } else if (needsName) {
    errors.required(`${field}.name`);
  }
  errors.invalidEach(`${field}.port`, port.port ?? 0, portNumberErrors(port.port ?? 0));
  oneOf(`${field}.protocol`, port.protocol, PROTOCOLS, errors);
  validatePort(port.targetPort as number | string | undefined, `${field}.targetPort`, errors);
  const { appProtocol } = port;
  if (appProtocol !== undefined) {
    errors.invalidEach(`${field}.appProtocol`, appProtocol, qualifiedNameErrors(appProtocol));
  }
}

function validateAffinity(
  { sessionAffinity, sessionAffinityConfig: config }: ServiceSpec,
  errors: FieldErrors,
): void {
  const at = "spec.sessionAffinityConfig";
  const seconds = config?.clientIP?.timeoutSeconds;
  oneOf("spec.sessionAffinity", sessionAffinity, ["ClientIP", "None"], errors);
  if (sessionAffinity === "None" && config) {
    errors.forbidden(at, "must not be set when session affinity is None");
  }
  if (sessionAffinity !== "ClientIP") return;
  if (seconds === undefined) {
    return errors.required(
      `${at}.clientIP.timeoutSeconds`,
      "when session affinity type is ClientIP",
    );
  }
  if (seconds > 0 && seconds <= MAX_AFFINITY_SECONDS) return;
  errors.invalid(
    `${at}.clientIP.timeoutSeconds`,
    seconds,
    `must be greater than 0 and less than ${MAX_AFFINITY_SECONDS}`,
  );
}

/** Checks that each port number and each node port occurs only once per protocol. */
function validateUnique(ports: readonly ServicePort[], errors: FieldErrors): void {
  const nodePorts = new Set<string>();
  ports.forEach(({ protocol, nodePort }, index) => {
    if (!nodePort) return;
    const key = `${protocol}/${nodePort}`;
    if (nodePorts.has(key)) errors.duplicate(`spec.ports[${index}].nodePort`, nodePort);
    nodePorts.add(key);
  });
  const numbers = new Set<string>();
  ports.forEach(({ protocol, port }, index) => {
    const key = `${protocol}/${port}`;
    if (numbers.has(key)) {
      errors.duplicate(
        `spec.ports[${index}]`,
        internalForm("core/v1.ServicePort", { port, protocol }),
      );
    }
    numbers.add(key);
  });
}

function validateTraffic(spec: ServiceSpec, errors: FieldErrors): void {
  const {
    externalTrafficPolicy: external,
    internalTrafficPolicy: internal,
    trafficDistribution,
  } = spec;

  if (isExternallyAccessible(spec)) {
    oneOf("spec.externalTrafficPolicy", external, TRAFFIC_POLICIES, errors);
  } else if (external) {
    errors.invalid(
      "spec.externalTrafficPolicy",
      external,
      "may only be set for externally-accessible services",
    );
  }

  if (spec.healthCheckNodePort) {
    const field = "spec.healthCheckNodePort";
    const problem =
      "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    if (!needsHealthCheck(spec)) {
      errors.invalid(field, spec.healthCheckNodePort, problem);
    } else {
      errors.invalidEach(
        field,
        spec.healthCheckNodePort,
        portNumberErrors(spec.healthCheckNodePort),
      );
    }
  }

  if (internal === undefined) {
    if (needsInternalTrafficPolicy(spec)) errors.required("spec.internalTrafficPolicy");
  } else if (!TRAFFIC_POLICIES.includes(internal)) {
    errors.notSupported("spec.internalTrafficPolicy", internal, TRAFFIC_POLICIES);
  }
  if (trafficDistribution !== undefined && !DISTRIBUTIONS.includes(trafficDistribution)) {
    errors.notSupported("spec.trafficDistribution", trafficDistribution, DISTRIBUTIONS);
  }
}

export function validateServiceUpdate(service: Service, old: Service, errors: FieldErrors): void {
  const spec = service.spec ?? {};
  const before = old.spec ?? {};
  validateAddressesUpdate(spec, before, errors);
  const { type, loadBalancerClass } = spec;
  if (
    type === "LoadBalancer" &&
    before.type === type &&
    !jsonEqual(loadBalancerClass, before.loadBalancerClass)
  ) {
    errors.invalid("spec.loadBalancerClass", loadBalancerClass, "may not change once set");
  }
  // Upstream reports the other errors for this field twice, and shows the first occurrence.
  validateClass(spec, errors);
  if (
    needsHealthCheck(spec) &&
    needsHealthCheck(before) &&
    spec.healthCheckNodePort !== before.healthCheckNodePort
  ) {
    errors.forbidden("spec.healthCheckNodePort", FIELD_IMMUTABLE);
  }
}
