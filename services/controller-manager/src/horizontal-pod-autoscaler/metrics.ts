import {
  type Identified,
  isNotFound,
  type LabelSelector,
  type PodMetrics,
  quantityMilliValue,
} from "@flotilla/api";
import { isNonEmpty, type NonEmpty, parseDuration } from "@flotilla/base";
import type { PathReader } from "@flotilla/client";
import { selectorQuery } from "./selector-query.ts";

/** One pod's value, in milli-units. */
export interface PodMetric {
  value: number;
  atMs: number;
  windowMs: number;
}

export type PodValues = Map<string, PodMetric>;

interface MetricValue {
  describedObject?: { name: string };
  metricName?: string;
  timestamp: string;
  windowSeconds?: number;
  value: string;
}

/** Length of the measurement window if the adapter does not report one. */
const WINDOW_MS = 60_000;
/**
 * Versions of custom.metrics.k8s.io, newest first. A server only knows the paths of the versions
 * that it has.
 */
const CUSTOM_VERSIONS = ["v1beta2", "v1beta1"];

/** Reads the three metrics APIs. Error messages name the API and have upstream's text. */
export class MetricsSource {
  private readonly read: PathReader;

  constructor(read: PathReader) {
    this.read = read;
  }

  /**
   * Returns the CPU or memory usage of each pod, or of one of its containers (metrics.k8s.io). Pods
   * without complete measurements are left out.
   */
  async resource(
    resource: string,
    namespace: string,
    selector: string,
    container?: string,
  ): Promise<PodValues> {
    const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods`;
    const items = await this.items<Identified<PodMetrics>>("resource", [path], {
      labelSelector: selector,
    });
    const values: PodValues = new Map();
    for (const { metadata, timestamp, window, containers } of items) {
      const measured =
        container === undefined ? containers : containers.filter(({ name }) => name === container);
      if (measured.length === 0 || measured.some(({ usage }) => usage[resource] === undefined)) {
        continue;
      }
      const value = measured.reduce(
        (sum, { usage }) => sum + quantityMilliValue(usage[resource]),
        0,
      );
      values.set(metadata.name, {
        value,
        atMs: Date.parse(timestamp),
        windowMs: parseDuration(window) ?? 0,
      });
    }
    return values;
  }

  /** Returns the values of a metric for each pod (custom.metrics.k8s.io). */
  async pods(
    metric: string,
    namespace: string,
    selector: string,
    metricSelector: LabelSelector | undefined,
  ): Promise<PodValues> {
    const query = { labelSelector: selector, metricLabelSelector: selectorQuery(metricSelector) };
    const items = await this.custom(
      `namespaces/${namespace}/pods/*/${encodeURIComponent(metric)}`,
      query,
    );
    const entries = items.map(
      ({ describedObject, timestamp, windowSeconds, value }): [string, PodMetric] => {
        const windowMs = windowSeconds === undefined ? WINDOW_MS : windowSeconds * 1000;
        return [
          describedObject!.name,
          { value: quantityMilliValue(value), atMs: Date.parse(timestamp), windowMs },
        ];
      },
    );
    return new Map(entries);
  }

  /**
   * Returns the value of a metric for one object (custom.metrics.k8s.io).
   * @param resource the object's resource, such as "services" or "ingresses.networking.k8s.io"
   */
  async object(
    metric: string,
    namespace: string,
    resource: string,
    name: string,
    metricSelector: LabelSelector | undefined,
  ): Promise<number> {
    const of = resource === "namespaces" ? "metrics" : `${resource}/${encodeURIComponent(name)}`;
    const query = { metricLabelSelector: selectorQuery(metricSelector) };
    const [item] = await this.custom(
      `namespaces/${namespace}/${of}/${encodeURIComponent(metric)}`,
      query,
    );
    return quantityMilliValue(item.value);
  }

  /** Returns the sum of all series that match the selector (external.metrics.k8s.io). */
  async external(
    metric: string,
    namespace: string,
    metricSelector: LabelSelector | undefined,
  ): Promise<number> {
    // Adapters get the name in lower case, because upstream's client treats it as the name of a
    // resource.
    const path = `/apis/external.metrics.k8s.io/v1beta1/namespaces/${namespace}/${encodeURIComponent(metric.toLowerCase())}`;
    const unserved = `${NO_RESOURCE} (get ${metric}.external.metrics.k8s.io)`;
    const items = await this.items<MetricValue>(
      "external",
      [path],
      { labelSelector: selectorQuery(metricSelector) },
      unserved,
    );
    return items.reduce((sum, { value }) => sum + quantityMilliValue(value), 0);
  }

  private custom(rest: string, query: Record<string, string>): Promise<NonEmpty<MetricValue>> {
    const paths = CUSTOM_VERSIONS.map(
      (version) => `/apis/custom.metrics.k8s.io/${version}/${rest}`,
    );
    return this.items(
      "custom",
      paths,
      query,
      "no custom metrics API (custom.metrics.k8s.io) registered",
    );
  }

  /**
   * Reads a list from a metrics API.
   * @param unserved the message for the case that no server has this API
   */
  private async items<T>(
    api: "resource" | "custom" | "external",
    paths: string[],
    query: Record<string, string>,
    unserved?: string,
  ): Promise<NonEmpty<T>> {
    const parameters = new URLSearchParams(
      Object.entries(query).filter(([, value]) => value !== ""),
    );
    const suffix = parameters.size === 0 ? "" : `?${parameters}`;
    const { items = [] } = await this.first<{ items?: T[] }>(
      paths.map((path) => path + suffix),
    ).catch((error) => {
      const why = unserved !== undefined && isUnserved(error) ? unserved : (error as Error).message;
      throw new Error(`unable to fetch metrics from ${api} metrics API: ${why}`, { cause: error });
    });
    if (!isNonEmpty(items)) throw new Error(`no metrics returned from ${api} metrics API`);
    return items;
  }

  private async first<R>([path, ...others]: string[]): Promise<R> {
    return this.read<R>(path!).catch((error) => {
      if (others.length === 0 || !isNotFound(error)) throw error;
      // If the adapter has reported that it doesn't know the metric, that error is more useful than
      // the 404 for an older version.
      return this.first<R>(others).catch((next) => Promise.reject(isUnserved(next) ? error : next));
    });
  }
}

const NO_RESOURCE = "the server could not find the requested resource";

/**
 * Returns whether nothing serves the path. An adapter that only lacks a metric responds with its
 * own message.
 */
const isUnserved = (error: unknown): boolean =>
  isNotFound(error) && ["404 page not found", NO_RESOURCE].includes((error as Error).message);
