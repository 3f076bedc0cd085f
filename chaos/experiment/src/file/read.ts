import { FieldErrors } from "@flotilla/api";
import { ConfigFileError, editorSchema } from "@flotilla/api/custom/config-file.ts";
import { parseFile, toOpenApiSchema } from "@flotilla/api/custom/file-format.ts";
import { validateWorkflow } from "../flow/validate.ts";
import { durationToMs } from "../kinds/duration.ts";
import { roleReferences } from "../kinds/roles.ts";
import { validateExplore } from "./explore-schema.ts";
import { listConflicts } from "./fields.ts";
import { requireOne } from "./require-one.ts";
import { validateRoles } from "./roles.ts";
import { EXPERIMENT_SCHEMA } from "./schema.ts";
import {
  type Experiment,
  type ExperimentWithoutFaults,
  type HttpTarget,
  LATENCY_METRICS,
  type Load,
  type Probe,
} from "./types.ts";
import { validateWorkloads } from "./validate-workloads.ts";

const PROBES = ["http", "tcp", "command", "ready", "dns", "condition", "prometheus"] as const;
const LOADS = ["api", "http", "container", "etcd"] as const;
const MAX_REQUESTS_IN_FLIGHT = 5000;

/** Returns the JSON Schema of experiment files, for editors. */
export const experimentJsonSchema = (): string =>
  `${JSON.stringify(editorSchema("Flotilla experiment", toOpenApiSchema(EXPERIMENT_SCHEMA)))}\n`;

/**
 * Parses and validates an experiment file.
 * @param name of the file, for messages
 * @throws ConfigFileError with all validation errors
 */
export function readExperiment(text: string, name: string): Experiment {
  const { spec, ...experiment } = readExperimentWithoutFaults(text, name);
  if (spec.faults) return { ...experiment, spec: { ...spec, faults: spec.faults } };
  const errors = new FieldErrors();
  errors.required("spec.faults", "only `flotilla chaos explore` can do without");
  throw new ConfigFileError(name, errors);
}

/**
 * Parses and validates an experiment file like `readExperiment`, except that `spec.faults` is
 * optional.
 */
export function readExperimentWithoutFaults(text: string, name: string): ExperimentWithoutFaults {
  const experiment = parseFile(text, EXPERIMENT_SCHEMA, name);

  const errors = new FieldErrors();
  const { steadyState, load, faults, expect, abortWhen } = experiment.spec;
  validateRequests(steadyState, PROBES, "spec.steadyState", errors);
  validateRequests(load, LOADS, "spec.load", errors);
  validateHttpLoads(experiment, errors);
  validateWorkloads(experiment.spec, errors);
  if (faults) validateWorkflow(faults, "spec.faults", errors, { faultsNeedEnd: true });
  validateExplore(experiment.spec.explore, "spec.explore", errors);
  validateRoleNames(experiment, errors);
  if (expect.linearizable && !load.some(({ etcd }) => etcd)) {
    errors.required("spec.load", "spec.expect.linearizable needs a load with `etcd`");
  }
  if (expect.watches && !load.some(({ etcd, api }) => etcd || api?.verb === "write")) {
    errors.required("spec.load", "spec.expect.watches needs a load that writes to etcd or the API");
  }
  for (const [i, { prometheus }] of (expect.alerts ?? []).entries()) {
    requireOne(prometheus, ["url", "service"], `spec.expect.alerts[${i}].prometheus`, errors);
  }
  load.forEach(({ api }, i) => {
    if (api?.verb === "write" && api.resourceVersion) {
      errors.forbidden(`spec.load[${i}].api.resourceVersion`, "only applies to reads");
    }
  });
  if (expect.evictionRate && expect.evictionRate.min > expect.evictionRate.max) {
    errors.invalid(
      "spec.expect.evictionRate.min",
      expect.evictionRate.min,
      "must not be greater than `max`",
    );
  }
  if (expect.staleness && !load.some(({ api }) => api?.resourceVersion)) {
    errors.required(
      "spec.load",
      'spec.expect.staleness needs a load that reads with resourceVersion "0"',
    );
  }
  (abortWhen?.probes ?? []).forEach((probe, i) => {
    if (!steadyState.some((each) => each.name === probe)) {
      errors.notFound(`spec.abortWhen.probes[${i}]`, probe);
    }
  });
  if (!errors.empty) throw new ConfigFileError(name, errors);
  return experiment;
}

function validateHttpLoads(
  { spec: { load, expect } }: ExperimentWithoutFaults,
  errors: FieldErrors,
): void {
  const loads = load.filter(({ http }) => http);

  const inFlight = loads.reduce(
    (sum, { perSecond, timeout }) => sum + (perSecond * durationToMs(timeout)) / 1000,
    0,
  );
  if (inFlight > MAX_REQUESTS_IN_FLIGHT) {
    const detail = `an outage would leave ${Math.ceil(inFlight)} HTTP requests in flight, and the limit is ${MAX_REQUESTS_IN_FLIGHT}`;
    errors.forbidden("spec.load", `${detail}; lower \`perSecond\` or \`timeout\``);
  }

  for (const name of ["errorRate" as const, ...LATENCY_METRICS.keys()]) {
    const limit = expect[name];
    if (limit === undefined) continue;

    if (loads.length === 0) {
      errors.required("spec.load", `spec.expect.${name} needs a load with \`http\``);
    }
    const capped =
      name !== "errorRate" &&
      loads.find(({ timeout }) => durationToMs(timeout) <= durationToMs(limit));
    if (capped) {
      errors.invalid(
        `spec.expect.${name}`,
        limit,
        `must be less than the timeout of the load ${capped.name}, ${capped.timeout}`,
      );
    }
  }
}

function validateRoleNames({ spec }: ExperimentWithoutFaults, errors: FieldErrors): void {
  validateRoles(spec.roles, "spec.roles", errors);
  for (const [i, { leaderOf }] of spec.roles.entries()) {
    const { etcd, nats, rabbitmq } = spec.workloads.find(({ name }) => name === leaderOf) ?? {};
    if (leaderOf && !etcd && !nats && !rabbitmq?.["managementPort"]) {
      errors.invalid(
        `spec.roles[${i}].leaderOf`,
        leaderOf,
        "must name a workload with etcd, nats or rabbitmq.managementPort",
      );
    }
  }
  const schema = toOpenApiSchema(EXPERIMENT_SCHEMA)["properties"].spec;
  const defined = spec.roles.map(({ name }) => name);
  for (const { name, path } of roleReferences(schema, spec, "spec")) {
    if (!defined.includes(name)) {
      errors.invalid(
        path,
        name,
        `must name a role; spec.roles has ${defined.join(", ") || "none"}`,
      );
    }
  }
}

function validateHttp(http: HttpTarget, path: string, errors: FieldErrors): void {
  requireOne(http, ["url", "service"], path, errors);
  if (http.url && http.tls !== undefined) errors.forbidden(`${path}.tls`, "the URL has the scheme");
  for (const [field, reason] of listConflicts(http)) errors.forbidden(`${path}.${field}`, reason);
}

function validateRequests(
  list: readonly (Probe | Load)[],
  fields: readonly string[],
  path: string,
  errors: FieldErrors,
): void {
  for (const [i, request] of list.entries()) {
    requireOne(request, fields, `${path}[${i}]`, errors);
    if (list.findIndex(({ name }) => name === request.name) < i) {
      errors.duplicate(`${path}[${i}].name`, request.name);
    }
    if (request.http) validateHttp(request.http, `${path}[${i}].http`, errors);
    if ("prometheus" in request && request.prometheus) {
      requireOne(request.prometheus, ["url", "service"], `${path}[${i}].prometheus`, errors);
    }
  }
}
