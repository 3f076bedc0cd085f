/** Validates the containers of a pod (upstream: pkg/apis/core/validation validateContainers). */
import type { FieldErrors } from "../../../../field-error.ts";
import { dns1123LabelErrors, portNameErrors, portNumberErrors } from "../../../../names.ts";
import type { Int64 } from "../../../../types.ts";
import { oneOf } from "../../../../validation/common.ts";
import type { Container, Volume } from "../../types.ts";
import { isSidecar } from "../resources.ts";
import { validateEnv } from "./env.ts";
import { validateDevices, validateMounts } from "./mounts.ts";
import { validateHandlers } from "./probe.ts";
import { validateUsedClaims } from "./resource-claims.ts";
import { validateRequirements } from "./resources.ts";
import {
  validateInitRestartPolicy,
  validateResizePolicy,
  validateRestartPolicy,
} from "./restart-policy.ts";
import { validateContainerSecurity } from "./security-context.ts";

const PULL_POLICIES = ["Always", "IfNotPresent", "Never"];
const MESSAGE_POLICIES = ["File", "FallbackToLogsOnError"];
const PROTOCOLS = ["SCTP", "TCP", "UDP"];

export interface ContainerScope {
  /** The volumes of the pod by name. */
  volumes: ReadonlyMap<string, Volume>;
  /** The names of the pod's resource claims. */
  claims: ReadonlySet<string>;
  /** Names of the containers in all lists that have been checked so far. */
  names: Set<string>;
  kind: "main" | "init" | "ephemeral";
  hostUsers: boolean | undefined;
  /** The restart policy of the pod. */
  restartPolicy: string | undefined;
  /** The terminationGracePeriodSeconds of the pod. */
  graceSeconds: Int64 | undefined;
}

export function validateContainer(
  container: Container,
  field: string,
  scope: ContainerScope,
  errors: FieldErrors,
): void {
  validateCommon(container, field, scope, errors);
  if (scope.kind === "init") validateInitRestartPolicy(container, field, errors);
  if (scope.kind === "ephemeral") validateImage(container, field, errors);
  validateUniqueName(container.name ?? "", `${field}.name`, scope, errors);
  // Init containers run one after another, so two of them may use the same host port. Upstream's
  // message always has the index 0.
  if (scope.kind === "init") {
    uniqueHostPorts([container], field.slice(0, field.lastIndexOf("[")), errors);
  }
  if (scope.kind === "main" || (scope.kind === "init" && isSidecar(container))) {
    validateHandlers(container, scope.graceSeconds, field, errors);
  } else if (scope.kind === "init") {
    validateInit(container, field, errors);
  }
  if (scope.kind === "main") validateRestartPolicy(container, field, errors);
}

/** Checks what is the same for all kinds of containers. */
function validateCommon(
  container: Container,
  field: string,
  scope: ContainerScope,
  errors: FieldErrors,
): void {
  if (container.name) {
    errors.invalidEach(`${field}.name`, container.name, dns1123LabelErrors(container.name));
  } else {
    errors.required(`${field}.name`);
  }
  if (!container.image) errors.required(`${field}.image`);
  oneOf(
    `${field}.terminationMessagePolicy`,
    container.terminationMessagePolicy,
    MESSAGE_POLICIES,
    errors,
  );

  validatePorts(container, `${field}.ports`, errors);
  validateEnv(container, field, errors);
  validateMounts(container, `${field}.volumeMounts`, scope.volumes, errors);
  validateDevices(container, `${field}.volumeDevices`, scope.volumes, errors);

  oneOf(`${field}.imagePullPolicy`, container.imagePullPolicy, PULL_POLICIES, errors);
  validateRequirements(container.resources ?? {}, `${field}.resources`, errors);
  validateUsedClaims(
    container.resources?.claims ?? [],
    scope.claims,
    `${field}.resources.claims`,
    errors,
  );

  validateResizePolicy(container, scope.restartPolicy, `${field}.resizePolicy`, errors);
  validateContainerSecurity(
    container.securityContext,
    `${field}.securityContext`,
    scope.hostUsers,
    errors,
  );
}

/**
 * Checks that no earlier container has this name, and records the name. An empty name counts too,
 * but is not recorded for an init container.
 */
function validateUniqueName(
  name: string,
  field: string,
  { names, kind }: ContainerScope,
  errors: FieldErrors,
): void {
  if (names.has(name)) errors.duplicate(field, name);
  if (name !== "" || kind !== "init") names.add(name);
}

function validateInit(container: Container, field: string, errors: FieldErrors): void {
  for (const name of ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"] as const) {
    if (container[name]) {
      errors.forbidden(
        `${field}.${name}`,
        "may not be set for init containers without restartPolicy=Always",
      );
    }
  }
  for (const [index, { restartPolicy }] of (container.resizePolicy ?? []).entries()) {
    if (restartPolicy !== "RestartContainer") continue;
    const problem = "must not be set to 'RestartContainer' for non-sidecar initContainers";
    errors.invalid(`${field}.resizePolicy[${index}].restartPolicy`, restartPolicy, problem);
  }
}

function validatePorts(container: Container, field: string, errors: FieldErrors): void {
  const names = new Set<string>();
  (container.ports ?? []).forEach((port, index) => {
    const at = `${field}[${index}]`;
    if (port.name) {
      const problems = portNameErrors(port.name);
      errors.invalidEach(`${at}.name`, port.name, problems);
      if (problems.length === 0 && names.has(port.name)) errors.duplicate(`${at}.name`, port.name);
      names.add(port.name);
    }
    if (!port.containerPort) {
      errors.required(`${at}.containerPort`);
    } else {
      errors.invalidEach(
        `${at}.containerPort`,
        port.containerPort,
        portNumberErrors(port.containerPort),
      );
    }
    if (port.hostPort) {
      errors.invalidEach(`${at}.hostPort`, port.hostPort, portNumberErrors(port.hostPort));
    }
    oneOf(`${at}.protocol`, port.protocol, PROTOCOLS, errors);
  });
}

export function uniqueHostPorts(
  containers: readonly Container[],
  field: string,
  errors: FieldErrors,
): void {
  const taken = new Set<string>();
  containers.forEach(({ ports = [] }, index) => {
    ports.forEach(({ protocol, hostIP = "", hostPort }, at) => {
      if (!hostPort) return;
      const key = `${protocol}/${hostIP}/${hostPort}`;
      if (taken.has(key)) errors.duplicate(`${field}[${index}].ports[${at}].hostPort`, key);
      taken.add(key);
    });
  });
}

/**
 * Rejects an image with leading or trailing whitespace. Templates may have such images, since some
 * tools use whitespace as a placeholder for an image that they inject later.
 */
export function validateImage({ image = "" }: Container, field: string, errors: FieldErrors): void {
  if (image !== image.trim()) {
    errors.invalid(`${field}.image`, image, "must not have leading or trailing whitespace");
  }
}
