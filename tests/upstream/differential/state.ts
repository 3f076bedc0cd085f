// Describes the state of a scenario's namespace as lines that can be compared between the two
// sides. Values that each side chooses itself (random names, hashes, addresses, times) are replaced
// by the same placeholders on both.
import type { Json } from "./api.ts";
import { explain } from "./explained.ts";
import {
  COMPARED,
  COMPARED_CLUSTER_WIDE,
  type Scenario,
  type ScenarioContext,
} from "./scenario.ts";

const UID = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/g;
const ADDRESS = /\b10\.\d+\.\d+\.\d+\b/g;
/** Random suffixes from `generateName`, and template hashes whose ReplicaSet was never seen. */
const RANDOM_SUFFIX = /-[bcdfghjklmnpqrstvwxz2456789]{5}(?![a-z0-9])/g;
const HASH_SUFFIX = /-[bcdfghjklmnpqrstvwxz2456789]{8,10}(?![a-z0-9])/g;
/** The name of a CronJob's Job ends with the minutes since 1970. */
const MINUTES_SUFFIX = /-\d{8,10}(?![0-9])/g;

/** Observes one scenario on one side from the beginning to the end. */
export class Observer {
  private readonly ctx: ScenarioContext;
  private readonly scenario: Scenario;
  /**
   * Maps the hash of each pod template to "#1", "#2" …, which tells which of its owner's templates
   * it was.
   */
  private readonly hashes = new Map<string, string>();
  private readonly templates = new Map<string, number>();

  constructor(ctx: ScenarioContext, scenario: Scenario) {
    this.ctx = ctx;
    this.scenario = scenario;
  }

  async lines(): Promise<string[]> {
    const { ctx } = this;
    const listed = await Promise.all(
      COMPARED.map(async (resource) => ({ resource, items: await ctx.list(resource) })),
    );
    const shared = COMPARED_CLUSTER_WIDE.map(async (resource) => ({
      resource,
      items: await ctx.api.list(`${ctx.path(resource)}?labelSelector=scenario%3D${ctx.namespace}`),
    }));
    const namespace = await ctx.api.find(`api/v1/namespaces/${ctx.namespace}`);
    const all = [
      ...listed,
      ...(await Promise.all(shared)),
      { resource: "namespaces", items: namespace ? [namespace] : [] },
    ];

    for (const { resource, items } of all) {
      if (resource === "replicasets" || resource === "controllerrevisions") {
        this.recordHashes(items);
      }
    }
    return all
      .flatMap(({ resource, items }) => {
        if (resource === "events") {
          return eventLines(
            items.map((item) => this.normalize(item)),
            this.scenario.comparesNodes ?? false,
          );
        }
        return items.flatMap((item) => this.objectLines(resource, item));
      })
      .sort();
  }

  private objectLines(resource: string, item: Json): string[] {
    const object = this.normalize(item);
    if (explain(resource, object) === "only-there") return [];
    const { uid, managedFields, creationTimestamp, ...metadata } = object.metadata;
    const what = `${resource} ${metadata.name}`;
    return [what, ...flat({ ...object, metadata }, "").map((line) => `${what}: ${line}`)];
  }

  private recordHashes(items: Json[]): void {
    const getRevision = (each: Json) =>
      each.revision ??
      Number(each.metadata.annotations?.["deployment.kubernetes.io/revision"] ?? 0);
    for (const { metadata, revision } of [...items].sort(
      (a, b) => getRevision(a) - getRevision(b),
    )) {
      const templateHash = metadata.labels?.["pod-template-hash"];
      const hash =
        templateHash ??
        (revision === undefined
          ? undefined
          : metadata.name.slice(metadata.name.lastIndexOf("-") + 1));
      if (hash === undefined || this.hashes.has(hash)) continue;
      const owner = metadata.name.slice(0, metadata.name.indexOf(hash));
      const number = (this.templates.get(owner) ?? 0) + 1;
      this.templates.set(owner, number);
      this.hashes.set(hash, `#${number}`);
    }
  }

  private normalize(item: Json): Json {
    let text = JSON.stringify(item);
    for (const [hash, number] of this.hashes) text = text.replaceAll(hash, number);
    text = text
      .replace(UID, "<uid>")
      .replace(TIME, "<time>")
      .replace(ADDRESS, "<ip>")
      .replace(RANDOM_SUFFIX, "-<random>")
      .replace(HASH_SUFFIX, "-<hash>")
      .replace(MINUTES_SUFFIX, "-<minutes>");
    if (!this.scenario.comparesNodes) {
      text = text
        .replace(/"nodeName":"\w+"/g, '"nodeName":"<node>"')
        .replace(/zone":"\w+"/g, 'zone":"<zone>"');
    }
    return JSON.parse(text);
  }
}

/**
 * Converts a value to lines such as "spec.replicas: 3". Conditions are identified by their type,
 * since their order has no meaning. Empty lists have no line: whether they are shown depends on the
 * encoding with which a client wrote them.
 */
export function flat(value: Json, path: string): string[] {
  if (value === null) return [];
  if (typeof value !== "object") return [`${path}: ${JSON.stringify(value)}`];
  return Object.entries<Json>(value).flatMap(([key, inner]) => {
    if (key === "resourceVersion") return [];
    const name = Array.isArray(value)
      ? `[${inner?.type ?? inner?.targetRef?.name ?? inner?.name ?? key}]`
      : `${path && "."}${key}`;
    return flat(inner, path + name);
  });
}

/**
 * Reasons of events that are repeated as long as a problem lasts. Their count only depends on the
 * duration of the observation, so it is not compared.
 */
const REPEATED = new Set([
  "FailedScheduling",
  "FailedBinding",
  "WaitForFirstConsumer",
  "ExternalProvisioning",
  "FailedCreate",
  "FailedDelete",
  "NoPods",
  "ProvisioningFailed",
  "DeadlineExceeded",
  "BackoffLimitExceeded",
  "FailedGetResourceMetric",
  "FailedGetObjectMetric",
  "FailedGetExternalMetric",
  "FailedComputeMetricsReplicas",
  "ReplicaSetCreateError",
  "FailedToUpdateEndpointSlices",
]);

/** Describes the fields of events.k8s.io, which the scheduler's events have. */
function describeDetails({
  action,
  related,
  reportingComponent,
  reportingInstance,
  eventTime,
}: Json): string {
  if (!action) return "";
  return ` (${action}${related ? ` for ${related.kind} ${related.name}` : ""} by ${reportingComponent}, ${reportingInstance} at ${eventTime})`;
}

function eventLines(events: Json[], comparesNodes: boolean): string[] {
  const counts = new Map<string, number>();
  for (const event of events) {
    if (event.reason === "Scheduled" && !comparesNodes) {
      event.message = event.message.replace(/ to \S+$/, " to <node>");
    }
    if (explain("events", event) === "only-there") continue;
    const { involvedObject: about, reason, type, message } = event;
    const normalized = REPEATED.has(reason)
      ? message.replace("(combined from similar events): ", "")
      : message;
    const text = `event ${about.kind} ${about.name}: ${type} ${reason}: ${normalized}${describeDetails(event)}`;
    counts.set(
      text,
      (counts.get(text) ?? 0) + Math.max(event.count ?? 1, event.series?.count ?? 1),
    );
  }
  return [...counts].map(([text, count]) => {
    const reason = /: \w+ (\w+): /.exec(text)![1]!;
    return REPEATED.has(reason) ? text : `${text} ×${count}`;
  });
}

/**
 * Returns the lines that only one side has, marked with "- " for upstream's side and "+ " for ours.
 */
export function difference(expected: string[], actual: string[]): string[] {
  const count = new Map<string, number>();
  for (const line of actual) count.set(line, (count.get(line) ?? 0) + 1);
  for (const line of expected) count.set(line, (count.get(line) ?? 0) - 1);
  return [...count]
    .filter(([, surplus]) => surplus !== 0)
    .map(
      ([line, surplus]) =>
        `${surplus < 0 ? "-" : "+"} ${line}${Math.abs(surplus) > 1 ? ` (${Math.abs(surplus)} times)` : ""}`,
    )
    .sort((a, b) => a.slice(2).localeCompare(b.slice(2)));
}
