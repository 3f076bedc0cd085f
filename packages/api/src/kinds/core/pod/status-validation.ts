/** Validates pod status updates. */

import { isNonEmpty, parseIp } from "@flotilla/base";
import type { FieldErrors } from "../../../field-error.ts";
import { dns1123LabelErrors, dns1123SubdomainErrors, qualifiedNameErrors } from "../../../names.ts";
import { immutable } from "../../../validation/common.ts";
import { ipErrors } from "../../../validation/ip.ts";
import { firstByName } from "../../../validation/repeats.ts";
import { validateId } from "../pod-spec/validation/security-context.ts";
import type { Container, ContainerStatus, Pod } from "../types.ts";
import { validateStateTransitions } from "./state-transitions.ts";
import { validateAnnotationsUpdate } from "./validation.ts";

const NOT_NEGATIVE = "must be a non-negative integer";
/** Conditions of these types are always accepted. */
const SYSTEM_CONDITIONS = ["PodScheduled", "Ready", "Initialized"];

export function validatePodStatusUpdate(pod: Pod, old: Pod, errors: FieldErrors): void {
  validateAnnotationsUpdate(pod, old, errors);
  const {
    nominatedNodeName,
    observedGeneration = 0,
    podIPs = [],
    hostIP = "",
    hostIPs = [],
  } = pod.status ?? {};

  (pod.status?.conditions ?? []).forEach(
    ({ type = "", observedGeneration: generation = 0 }, index) => {
      const at = `status.conditions[${index}]`;
      if (generation < 0) errors.invalid(`${at}.observedGeneration`, generation, NOT_NEGATIVE);
      if (!SYSTEM_CONDITIONS.includes(type)) {
        errors.invalidEach(`${at}.Type`, type, qualifiedNameErrors(type));
      }
    },
  );

  if (nominatedNodeName && nominatedNodeName !== old.status?.nominatedNodeName) {
    errors.invalidEach(
      "status.nominatedNodeName",
      nominatedNodeName,
      dns1123SubdomainErrors(nominatedNodeName),
    );
    if (old.spec?.nodeName) {
      errors.forbidden(
        "status.nominatedNodeName",
        "may not be set on pods that are already bound to a node",
      );
    }
  }

  if (observedGeneration < 0) {
    errors.invalid("status.observedGeneration", observedGeneration, NOT_NEGATIVE);
  }
  immutable("status.qosClass", pod.status?.qosClass, old.status?.qosClass, errors);
  validateStateTransitions(pod, old, errors);
  validateClaimStatuses(pod, errors);
  validateExtendedClaim(pod, errors);

  validateAddresses("podIPs", podIPs, errors);
  if (isNonEmpty(hostIPs) && (hostIPs[0].ip ?? "") !== hostIP) {
    errors.invalid("status.hostIPs[0].ip", hostIPs[0].ip ?? "", "must be equal to `hostIP`");
  }
  validateAddresses("hostIPs", hostIPs, errors);
  validateContainerStatuses(pod, errors);
}

/** Validates the statuses of the ResourceClaims generated for the pod. */
function validateClaimStatuses({ spec, status }: Pod, errors: FieldErrors): void {
  const seen = new Set<string>();
  const claims = firstByName(spec?.resourceClaims);
  (status?.resourceClaimStatuses ?? []).forEach(
    ({ name = "", resourceClaimName: claim }, index) => {
      const at = `status.resourceClaimStatuses[${index}]`;
      if (!claims.has(name)) {
        errors.invalid(
          `${at}.name`,
          name,
          "must match the name of an entry in `spec.resourceClaims`",
        );
      }
      if (seen.has(name)) errors.duplicate(`${at}.name`, name);
      seen.add(name);
      if (claim !== undefined) {
        errors.invalidEach(`${at}.resourceClaimName`, claim, dns1123SubdomainErrors(claim));
      }
    },
  );
}

const NO_CONTAINER =
  "must match the name of an entry in spec.initContainers.name or spec.containers.name";
const NO_RESOURCE =
  "must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests";

/**
 * Validates the status of the ResourceClaim generated for extended resources, which containers
 * request without a claim.
 */
function validateExtendedClaim({ spec, status }: Pod, errors: FieldErrors): void {
  const { extendedResourceClaimStatus: extended } = status ?? {};
  if (!extended) return;

  const field = "status.extendedResourceClaimStatus";
  const { requestMappings = [], resourceClaimName: claim } = extended;
  if (requestMappings.length === 0) {
    errors.required(`${field}.requestMappings`, "at least one request mapping is required");
  }

  const seen = new Set<string>();
  const containers = firstByName([...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]);
  for (const [
    index,
    { containerName = "", resourceName = "", requestName = "" },
  ] of requestMappings.entries()) {
    const at = `${field}.requestMappings[${index}]`;
    const container = containers.get(containerName);
    if (!container) {
      errors.invalid(`${at}.containerName`, containerName, NO_CONTAINER);
    } else if (container.resources?.requests?.[resourceName] === undefined) {
      errors.invalid(`${at}.resourceName`, resourceName, NO_RESOURCE);
    }
    errors.invalidEach(`${field}.requestName`, requestName, dns1123LabelErrors(requestName));

    const mapping = { containerName, resourceName, requestName };
    const key = JSON.stringify(mapping);
    if (seen.has(key)) {
      for (const [name, value] of Object.entries(mapping)) errors.duplicate(`${at}.${name}`, value);
    }
    seen.add(key);
  }

  if (!claim) {
    errors.required(`${field}.resourceClaimName`);
  } else {
    errors.invalidEach(`${field}.resourceClaimName`, claim, dns1123SubdomainErrors(claim));
  }
}

/** Validates podIPs or hostIPs. A pod has at most one address of each family. */
function validateAddresses(
  name: "podIPs" | "hostIPs",
  list: readonly { ip?: string }[],
  errors: FieldErrors,
): void {
  const ips = list.map(({ ip = "" }) => ip);
  ips.forEach((ip, index) => {
    errors.invalidIfNew(`status.${name}[${index}]`, ip, ipErrors(ip), ["status", name, "ip"]);
  });
  if (ips.length < 2) return;
  const wrong = ips.findIndex((ip) => parseIp(ip) === undefined);
  if (wrong >= 0) {
    errors.internal(
      `status.${name}`,
      `failed to check for dual stack with error:invalid IP[${wrong}]: ${ips[wrong]}`,
    );
  }
  if (wrong >= 0 || ips.length > 2 || ips[0]?.includes(":") === ips[1]?.includes(":")) {
    const badValue = ips.map((ip) => ({ IP: ip }));
    errors.invalid(
      `status.${name}`,
      badValue,
      "may specify no more than one IP for each IP family",
    );
  }
}

const LISTS = ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"] as const;

function validateContainerStatuses({ spec, status }: Pod, errors: FieldErrors): void {
  const statuses = LISTS.map((name) => [`status.${name}`, status?.[name] ?? []] as const);
  const isWindows = spec?.os?.name === "windows";

  for (const [field, all] of statuses) {
    for (const [index, { user }] of all.entries()) {
      const at = `${field}[${index}].user.linux`;
      if (!user?.linux) continue;
      if (isWindows) {
        errors.forbidden(at, "cannot be set for a windows pod");
        continue;
      }

      const { uid = 0, gid = 0, supplementalGroups = [] } = user.linux;
      validateId(`${at}.uid`, uid, errors);
      validateId(`${at}.gid`, gid, errors);
      for (const [i, group] of supplementalGroups.entries()) {
        validateId(`${at}.supplementalGroups[${i}]`, group, errors);
      }
    }
  }

  const withPaths = (name: (typeof LISTS)[number]) =>
    (status?.[name] ?? []).map((one, index) => [`status.${name}[${index}]`, one] as const);
  for (const [at, one] of withPaths("containerStatuses")) {
    validateResourceStatuses(at, one, spec?.containers ?? [], errors);
  }
  for (const [at, one] of withPaths("initContainerStatuses")) {
    validateResourceStatuses(at, one, spec?.initContainers ?? [], errors);
  }
  for (const [at, { allocatedResourcesStatus }] of withPaths("ephemeralContainerStatuses")) {
    if (allocatedResourcesStatus?.length) {
      errors.forbidden(
        `${at}.allocatedResourcesStatus`,
        "must not be specified in container status",
      );
    }
  }
}

const HEALTH = ["Healthy", "Unhealthy", "Unknown"];
const MAX_HEALTH_MESSAGE = 1024;
const NO_CLAIM =
  "must match one of the container's resource claims in a format 'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty";

/** Validates the health of the devices that a container has. */
function validateResourceStatuses(
  field: string,
  status: ContainerStatus,
  containers: readonly Container[],
  errors: FieldErrors,
): void {
  const container = containers.find(({ name }) => name === status.name);

  for (const [index, { name = "", resources = [] }] of (
    status.allocatedResourcesStatus ?? []
  ).entries()) {
    const at = `${field}.allocatedResourcesStatus[${index}]`;
    if (container && !isRequested(container, name)) {
      errors.invalid(
        `${at}.name`,
        name,
        name.startsWith("claim:")
          ? NO_CLAIM
          : "must match one of the container's resource requests",
      );
    }

    const seen = new Set<string>();
    for (const [i, { resourceID = "", health = "", message }] of resources.entries()) {
      const one = `${at}.resources[${i}]`;
      if (!HEALTH.includes(health)) errors.notSupported(`${one}.health`, health, HEALTH);
      if (message === "") {
        errors.required(`${one}.message`, "must be non-empty if specified");
      } else if (message !== undefined && message.length > MAX_HEALTH_MESSAGE) {
        errors.tooLong(`${one}.message`, MAX_HEALTH_MESSAGE);
      }
      if (seen.has(resourceID)) errors.duplicate(`${one}.resourceID`, resourceID);
      seen.add(resourceID);
    }
  }
}

function isRequested({ resources }: Container, name: string): boolean {
  if (!name.startsWith("claim:")) return resources?.requests?.[name] !== undefined;
  return (resources?.claims ?? []).some(
    (claim) => `claim:${claim.name}${claim.request ? `/${claim.request}` : ""}` === name,
  );
}
