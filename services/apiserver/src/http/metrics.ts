import type { ResourceDefinition } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { Labels } from "@flotilla/base/prometheus.ts";
import { Histogram, Registry } from "prom-client";
import type { Call } from "../request/call.ts";
import { expose } from "../request/expose.ts";
import type { RequestInfo } from "../request/request-info.ts";
import { isMutating } from "../request/request-info.ts";
import { RequestSeries } from "./request-series.ts";

/** The label for each verb. All others share one, since HTTP/2 clients can send any method. */
const VERBS = new Map([
  ["create", "POST"],
  ["update", "PUT"],
  ...[
    "get",
    "list",
    "watch",
    "patch",
    "delete",
    "deletecollection",
    "post",
    "put",
    "head",
    "options",
  ].map((verb) => [verb, verb.toUpperCase()] as const),
]);
const DURATION = "apiserver_request_duration_seconds";
const SLI_DURATION = "apiserver_request_sli_duration_seconds";
const HOUR_SECONDS = 3600;
/** Upstream's buckets for the remaining lifetime of client certificates, up to 360 days. */
const EXPIRATION_SECONDS = [0, 0.5, 1, 2, 6, 12, 24, 48, 96, 168, 720, 2160, 4320, 8640].map(
  (hours) => hours * HOUR_SECONDS,
);

type MeasuredCall = Pick<Call, "credentials" | "nowMs" | "query" | "stats">;

/**
 * Returns a function that reports whether a request names a resource and a subresource that exist.
 */
export const servedBy =
  (definitions: {
    find(
      group: string,
      version: string,
      resource: string,
    ): Pick<ResourceDefinition, "subresources"> | undefined;
  }) =>
  ({ group, version, resource, subresource }: RequestInfo): boolean => {
    const found = definitions.find(group, version, resource);
    return (
      found !== undefined &&
      (subresource === "" || found.subresources.some(({ name }) => name === subresource))
    );
  };

interface OpenWatch {
  readonly info: RequestInfo;
  series: RequestSeries;
}

/**
 * Metrics about requests, with upstream's names. They are updated for each request, so updating
 * them must be fast.
 */
export class RequestMetrics {
  readonly registry = new Registry();
  private readonly clock: Clock;
  private readonly isServed: (info: RequestInfo) => boolean;
  /** Finds the series of a request without making its labels. */
  private readonly series = new Map<string, RequestSeries>();
  private readonly byLabels = new Map<string, RequestSeries>();
  private readonly inflight = { mutating: 0, readOnly: 0 };
  /**
   * Open watches whose resource wasn't served when they arrived. During startup, requests wait
   * until the CRDs are loaded.
   */
  private readonly unlabeledWatches = new Set<OpenWatch>();
  private readonly certificateLifetimes = new Histogram({
    name: "apiserver_client_certificate_expiration_seconds",
    help: "Remaining lifetime in seconds of the client certificates that requests were sent with.",
    buckets: EXPIRATION_SECONDS,
    registers: [this.registry],
  });

  /**
   * Sets up the request metrics, with no requests recorded yet.
   * @param isServed reports whether a resource exists. Others aren't used as labels, since clients
   *   could invent any number of them
   */
  constructor(clock: Clock, isServed: (info: RequestInfo) => boolean) {
    this.clock = clock;
    this.isServed = isServed;

    expose(
      this.registry,
      "apiserver_request_total",
      "counter",
      "Counter of apiserver requests broken out for each verb, resource and HTTP response code.",
      () => this.all((one) => one.totals()),
    );
    expose(
      this.registry,
      DURATION,
      "histogram",
      "Response latency distribution in seconds, watches left out.",
      () =>
        this.all(({ duration, labels }) =>
          duration.isEmpty ? [] : duration.samples(DURATION, labels),
        ),
    );
    expose(
      this.registry,
      SLI_DURATION,
      "histogram",
      "Response latency in seconds, without the time in webhooks and fairness queues.",
      () =>
        this.all(({ sliDuration, labelsWithoutDryRun }) =>
          sliDuration.isEmpty ? [] : sliDuration.samples(SLI_DURATION, labelsWithoutDryRun),
        ),
    );
    expose(
      this.registry,
      "apiserver_request_terminations_total",
      "counter",
      "Requests that the server has ended to protect itself.",
      () => this.all((one) => one.terminations()),
    );

    expose(
      this.registry,
      "apiserver_longrunning_requests",
      "gauge",
      "Watches and streams that are open.",
      () => {
        for (const watch of this.unlabeledWatches) this.relabel(watch);
        return this.all((one) => one.open());
      },
    );
    expose(
      this.registry,
      "apiserver_current_inflight_requests",
      "gauge",
      "Requests being served, by kind.",
      () =>
        Object.entries(this.inflight).map(([requestKind, value]) => ({
          labels: { request_kind: requestKind },
          value,
        })),
    );
  }

  /**
   * Records the start of a request. Call the returned function with the status code when the
   * request completes.
   */
  begin(info: RequestInfo, call?: MeasuredCall): (code: number) => void {
    const notAfterMs = call?.credentials.certificate?.notAfterMs;
    if (call && notAfterMs !== undefined) {
      this.certificateLifetimes.observe((notAfterMs - call.nowMs) / 1000);
    }
    if (info.verb === "watch") return this.beginWatch(info, call);
    const startedMs = this.clock.monotonic();
    const kind = isMutating(info) ? "mutating" : "readOnly";
    const dryRun = kind === "mutating" && call?.query.has("dryRun") === true;
    this.inflight[kind]++;
    return (code) => {
      this.inflight[kind]--;
      const series = this.getSeries(info, { dryRun });
      series.count(code);
      const tookMs = this.clock.monotonic() - startedMs;
      series.duration.observe(tookMs / 1000);
      // As upstream, the SLI only covers requests that the server has tried to carry out.
      if (call?.stats?.isThrottled) {
        this.terminated(info, code);
      } else if (!dryRun) {
        series.sliDuration.observe((tookMs - (call?.stats?.waitedMs ?? 0)) / 1000);
      }
    };
  }

  /**
   * Records that the server has ended a request early, because it is overloaded (429) or the
   * request has timed out (504).
   */
  terminated(info: RequestInfo, code: number): void {
    this.getSeries(info).countTermination(code);
  }

  private beginWatch(info: RequestInfo, call: MeasuredCall | undefined): (code: number) => void {
    const watch = { info, series: this.getSeries(info) };
    watch.series.running++;
    if (!this.isServed(info)) this.unlabeledWatches.add(watch);
    return (code) => {
      if (this.unlabeledWatches.delete(watch)) this.relabel(watch);
      watch.series.running--;
      watch.series.count(code);
      if (call?.stats?.isThrottled) this.terminated(info, code);
    };
  }

  private relabel(watch: OpenWatch): void {
    watch.series.running--;
    watch.series = this.getSeries(watch.info);
    watch.series.running++;
  }

  private getSeries(info: RequestInfo, { dryRun = false } = {}): RequestSeries {
    const scope = getScope(info);
    const key = `${getVerbLabel(info)} ${info.group} ${info.version} ${info.resource} ${info.subresource} ${scope} ${dryRun}`;
    let found = this.series.get(key);
    if (found) return found;
    const labels = this.getLabels(info, scope, dryRun);
    const text = Object.values(labels).join(" ");
    found = this.byLabels.get(text) ?? new RequestSeries(labels);
    this.byLabels.set(text, found);
    // Requests for unknown resources share one series, so that their many names don't fill the
    // memory.
    if (this.isServed(info)) this.series.set(key, found);
    return found;
  }

  private getLabels(info: RequestInfo, scope: string, dryRun: boolean): Labels {
    const served = info.isResource && this.isServed(info);
    return {
      verb: getVerbLabel(info),
      dry_run: dryRun ? "All" : "",
      group: served ? info.group : "",
      version: served ? info.version : "",
      resource: served ? info.resource : "",
      subresource: served ? info.subresource : "",
      scope: served ? scope : "",
      component: "apiserver",
    };
  }

  private all<T>(of: (series: RequestSeries) => T[]): T[] {
    return [...this.byLabels.values()].flatMap(of);
  }
}

const getVerbLabel = ({ verb }: RequestInfo): string => VERBS.get(verb) ?? "other";

function getScope(info: RequestInfo): string {
  if (!info.isResource) return "";
  if (info.name !== "") return "resource";
  return info.namespace === "" ? "cluster" : "namespace";
}
