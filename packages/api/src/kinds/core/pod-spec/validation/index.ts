/** Validates the specs of pods and of pod templates (upstream: ValidatePodSpec). */
import type { FieldErrors } from "../../../../field-error.ts";
import { validateAnnotations, validateLabels } from "../../../../meta/validate.ts";
import {
  dns1123LabelErrors,
  dns1123SubdomainErrors,
  qualifiedNameErrors,
} from "../../../../names.ts";
import { oneOf } from "../../../../validation/common.ts";
import type { Container, Pod, PodSpec, PodTemplateSpec } from "../../types.ts";
import { validateAffinity, validateSpread } from "./affinity.ts";
import { MIRROR_ANNOTATION, validatePodAnnotations, validateProfilesAgree } from "./annotations.ts";
import { type ContainerScope, uniqueHostPorts, validateContainer } from "./container.ts";
import { validateDns, validateHostAliases, validateHostnameOverride } from "./dns.ts";
import { validateFileVolumes } from "./env.ts";
import { validateEphemeralFields } from "./ephemeral-container.ts";
import { validateOs } from "./os.ts";
import { validatePodResources } from "./pod-resources.ts";
import { validateResourceClaims } from "./resource-claims.ts";
import { validateRequirements } from "./resources.ts";
import { validateHostNetwork, validateHostUsers, validatePodSecurity } from "./security-context.ts";
import { validateTolerations } from "./tolerations.ts";
import { validateVolumes } from "./volumes.ts";
import { validateHostProcesses } from "./windows-options.ts";

const RESTART_POLICIES = ["Always", "OnFailure", "Never"];
const DNS_POLICIES = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"];
const PREEMPTION_POLICIES = ["PreemptLowerPriority", "Never"];
const MAX_INT32 = 2147483647;

export function validatePodTemplate(
  template: PodTemplateSpec | undefined,
  field: string,
  errors: FieldErrors,
): void {
  validateLabels(template?.metadata?.labels, `${field}.labels`, errors);
  validateAnnotations(template?.metadata?.annotations, `${field}.annotations`, errors);
  const spec = template?.spec ?? { containers: [] };
  const annotations = template?.metadata?.annotations ?? {};
  validatePodAnnotations(annotations, `${field}.annotations`, spec, errors);
  validatePodSpec(spec, `${field}.spec`, errors);
  validateProfilesAgree(annotations, spec, `${field}.spec`, errors);
  if ((template?.spec?.ephemeralContainers ?? []).length > 0) {
    errors.forbidden(
      `${field}.spec.ephemeralContainers`,
      "ephemeral containers not allowed in pod template",
    );
  }
}

/**
 * Validates a pod spec and appends to `errors`.
 * @param pod the metadata if the spec is a pod's, which has more rules than a template's
 */
export function validatePodSpec(
  spec: PodSpec,
  field: string,
  errors: FieldErrors,
  pod?: Pod["metadata"],
): void {
  validateContainers(spec, pod, field, errors);

  if (spec.resources) validatePodResources(spec, `${field}.resources`, errors);
  if (spec.hostNetwork) validateHostNetwork(spec.containers ?? [], `${field}.containers`, errors);
  oneOf(`${field}.restartPolicy`, spec.restartPolicy, RESTART_POLICIES, errors);
  oneOf(`${field}.dnsPolicy`, spec.dnsPolicy, DNS_POLICIES, errors);
  validateLabels(spec.nodeSelector, `${field}.nodeSelector`, errors);

  validatePodSecurity(spec, field, errors);
  validateAffinity(spec.affinity, `${field}.affinity`, errors);
  validateDns(spec, `${field}.dnsConfig`, errors);

  (spec.readinessGates ?? []).forEach(({ conditionType = "" }, index) => {
    errors.invalidEach(
      `${field}.readinessGates[${index}].conditionType`,
      conditionType,
      qualifiedNameErrors(conditionType),
    );
  });
  validateSchedulingGates(spec.schedulingGates ?? [], `${field}.schedulingGates`, errors);
  validateSpread(
    spec.topologySpreadConstraints ?? [],
    `${field}.topologySpreadConstraints`,
    errors,
  );

  validateHostProcesses(spec, field, errors);
  if (spec.hostUsers === false) validateHostUsers(spec, field, errors);
  if (spec.hostnameOverride !== undefined) {
    validateHostnameOverride(spec, `${field}.hostnameOverride`, errors);
  }
  validateSettings(spec, field, errors);
  validateFileVolumes(spec, field, errors);
}

function validateSchedulingGates(
  gates: NonNullable<PodSpec["schedulingGates"]>,
  field: string,
  errors: FieldErrors,
): void {
  const names = new Set<string>();
  gates.forEach(({ name = "" }, index) => {
    const at = `${field}[${index}]`;
    errors.invalidEach(at, name, qualifiedNameErrors(name));
    if (names.has(name)) errors.duplicate(at, name);
    names.add(name);
  });
}

function validateContainers(
  spec: PodSpec,
  pod: Pod["metadata"] | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const volumes = validateVolumes(spec.volumes ?? [], pod, `${field}.volumes`, errors);

  const isMirror = pod?.annotations?.[MIRROR_ANNOTATION] !== undefined;
  const claims = validateResourceClaims(
    spec.resourceClaims ?? [],
    isMirror,
    `${field}.resourceClaims`,
    errors,
  );

  const { hostUsers, restartPolicy, terminationGracePeriodSeconds: graceSeconds } = spec;
  const scope = {
    volumes,
    claims,
    names: new Set<string>(),
    hostUsers,
    restartPolicy,
    graceSeconds,
  };

  if ((spec.containers ?? []).length === 0) errors.required(`${field}.containers`);
  validateList(spec.containers ?? [], `${field}.containers`, { ...scope, kind: "main" }, errors);
  uniqueHostPorts(spec.containers ?? [], `${field}.containers`, errors);
  validateList(
    spec.initContainers ?? [],
    `${field}.initContainers`,
    { ...scope, kind: "init" },
    errors,
  );

  if (!spec.ephemeralContainers) return;
  const targets = new Set(
    [...(spec.containers ?? []), ...(spec.initContainers ?? [])].map(({ name }) => name),
  );
  spec.ephemeralContainers.forEach((container, index) => {
    const at = `${field}.ephemeralContainers[${index}]`;
    validateContainer(container as Container, at, { ...scope, kind: "ephemeral" }, errors);
    validateEphemeralFields(container, targets, at, errors);
  });
}

function validateList(
  containers: readonly Container[],
  field: string,
  scope: ContainerScope,
  errors: FieldErrors,
): void {
  containers.forEach((container, index) => {
    validateContainer(container, `${field}[${index}]`, scope, errors);
  });
}

function validateSettings(spec: PodSpec, field: string, errors: FieldErrors): void {
  const named = (
    name:
      | "hostname"
      | "nodeName"
      | "priorityClassName"
      | "runtimeClassName"
      | "serviceAccountName"
      | "subdomain",
  ): void => {
    const rule =
      name === "hostname" || name === "subdomain" ? dns1123LabelErrors : dns1123SubdomainErrors;
    const value = spec[name];
    if (value) errors.invalidEach(`${field}.${name}`, value, rule(value));
  };

  named("serviceAccountName");
  named("nodeName");

  const deadline = spec.activeDeadlineSeconds;
  if (deadline !== undefined && (deadline < 1 || deadline > MAX_INT32)) {
    errors.invalid(
      `${field}.activeDeadlineSeconds`,
      deadline,
      `must be between 1 and ${MAX_INT32}, inclusive`,
    );
  }

  named("hostname");
  named("subdomain");
  validateTolerations(spec.tolerations ?? [], `${field}.tolerations`, errors);
  validateHostAliases(spec.hostAliases, `${field}.hostAliases`, errors);

  named("priorityClassName");
  if (spec.runtimeClassName !== undefined) {
    errors.invalidEach(
      `${field}.runtimeClassName`,
      spec.runtimeClassName,
      dns1123SubdomainErrors(spec.runtimeClassName),
    );
  }

  const preemption = spec.preemptionPolicy;
  if (preemption !== undefined) {
    oneOf(`${field}.preemptionPolicy`, preemption, PREEMPTION_POLICIES, errors);
  }
  if (spec.overhead) validateRequirements({ limits: spec.overhead }, `${field}.overhead`, errors);
  validateOs(spec, field, errors);
}
