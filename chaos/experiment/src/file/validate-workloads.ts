import { basename } from "node:path";
import { type FieldErrors, parseLabelSelector } from "@flotilla/api";
import { errorMessage } from "@flotilla/base";
import type { ModelName } from "@flotilla/checkers";
import { requireOne } from "./require-one.ts";
import type { ExperimentWithoutFaults } from "./types.ts";
import { WORKLOAD } from "./workload-schema.ts";
import { BUILT_IN_CLIENTS, type BuiltInClient, type ClientWorkloadSpec } from "./workload-types.ts";

/** The models of the built-in clients that don't support all of them. */
const MODELS: Partial<Record<BuiltInClient, readonly ModelName[]>> = {
  etcd: ["set", "register"],
  mysql: ["set"],
  rabbitmq: ["queue"],
  nats: ["set"],
};
/** The built-in clients that can tell the primary's term. */
const KNOWS_PRIMARY: readonly BuiltInClient[] = ["redis", "postgres"];
const REQUEST_VARIABLES = ["KEY", "VALUE", "EXPECTED"];

/** Checks what the schema can't express about workloads and checks. */
export function validateWorkloads(
  { workloads, checks, load, expect }: ExperimentWithoutFaults["spec"],
  errors: FieldErrors,
): void {
  for (const [i, workload] of workloads.entries()) {
    const path = `spec.workloads[${i}]`;
    // They share the report's timeline with the loads.
    if ([...load, ...workloads.slice(0, i)].some(({ name }) => name === workload.name)) {
      errors.duplicate(`${path}.name`, workload.name);
    }
    validateWorkload(workload, path, errors);
  }
  for (const [i, { name, container }] of load.entries()) {
    if (!container) continue;
    const path = `spec.load[${i}]`;
    if (!WORKLOAD.shape.name.safeParse(name).success) {
      errors.invalid(`${path}.name`, name, "must be a DNS label of up to 30 characters");
    }
    requireOne(container, ["k6", "command"], `${path}.container`, errors);
    for (const [j, variable] of container.env.entries()) {
      requireOne(variable, ["value", "valueFrom"], `${path}.container.env[${j}]`, errors);
    }
  }
  for (const [i, check] of checks.entries()) {
    if (checks.findIndex(({ name }) => name === check.name) < i) {
      errors.duplicate(`spec.checks[${i}].name`, check.name);
    }
    requireOne(check, ["command", "job"], `spec.checks[${i}]`, errors);
  }
  for (const limit of ["downtime", "dataLoss"] as const) {
    if (expect[limit] && workloads.length === 0) {
      errors.required("spec.workloads", `spec.expect.${limit} needs a workload`);
    }
  }
  if (
    expect.dataLoss &&
    workloads.length > 0 &&
    workloads.every(({ model }) => model === "register")
  ) {
    errors.forbidden("spec.expect.dataLoss", "a register can't measure it; use the model set");
  }
}

function validateWorkload(workload: ClientWorkloadSpec, path: string, errors: FieldErrors): void {
  const { model, env, files = [] } = workload;
  requireOne(workload, ["command", ...BUILT_IN_CLIENTS], path, errors);
  if (workload.cas && model !== "register") {
    errors.forbidden(`${path}.cas`, "only applies to a register");
  }
  if (workload.allowDuplicates && model !== "set" && model !== "queue") {
    errors.forbidden(`${path}.allowDuplicates`, "only applies to a set or a queue");
  }
  for (const [i, variable] of env.entries()) {
    requireOne(variable, ["value", "valueFrom"], `${path}.env[${i}]`, errors);
  }
  const names = files.map((file) => basename(file));
  for (const [i, name] of names.entries()) {
    if (names.indexOf(name) < i) errors.duplicate(`${path}.files[${i}]`, name);
  }
  validateReplicas(workload, `${path}.replicas`, errors);
  const client = BUILT_IN_CLIENTS.find((name) => name in workload);
  if (client) validateBuiltIn(workload, client, path, errors);
}

function validateReplicas(
  { replicas, command, http, rabbitmq, model }: ClientWorkloadSpec,
  path: string,
  errors: FieldErrors,
): void {
  if (!replicas) return;
  const { read, labelSelector, port } = replicas;
  if (!read && (labelSelector || port)) {
    errors.forbidden(`${path}.read`, "may not be false together with labelSelector or port");
  }
  if (read && command && !labelSelector) {
    errors.required(`${path}.labelSelector`, "for a workload with a command");
  }
  if (read && (http || rabbitmq) && model === "queue") {
    const client = http ? "http" : "rabbitmq";
    errors.forbidden(path, `the ${client} client can't read a queue without consuming it`);
  }

  try {
    parseLabelSelector(labelSelector ?? "");
  } catch (error) {
    errors.invalid(`${path}.labelSelector`, labelSelector, errorMessage(error));
  }
}

function validateBuiltIn(
  workload: ClientWorkloadSpec,
  client: BuiltInClient,
  path: string,
  errors: FieldErrors,
): void {
  const { model, http } = workload;
  for (const field of ["image", "files"] as const) {
    if (workload[field]) errors.forbidden(`${path}.${field}`, "only applies to a command");
  }
  const models = MODELS[client];
  if (models && !models.includes(model)) errors.notSupported(`${path}.model`, model, models);
  if (workload.singlePrimary && !KNOWS_PRIMARY.includes(client)) {
    errors.forbidden(
      `${path}.singlePrimary`,
      `the ${client} client can't tell which server is the primary`,
    );
  }
  if (http && workload.cas && !http["cas"]) {
    errors.required(`${path}.http.cas`, "for a workload with cas");
  }
  if (http?.["cas"] && !workload.cas) {
    errors.forbidden(`${path}.http.cas`, "only applies to a workload with cas");
  }
  if (http?.["tls"] && !String(http["url"]).startsWith("https:")) {
    errors.forbidden(`${path}.http.tls`, "only applies to an https URL");
  }
  const known = [...workload.env.map(({ name }) => name), ...(http ? REQUEST_VARIABLES : [])];
  for (const [reference, name = ""] of JSON.stringify(workload[client]).matchAll(/\$\((\w+)\)/g)) {
    if (!known.includes(name)) {
      errors.invalid(`${path}.${client}`, reference, "this variable is not in env");
    }
  }
}
