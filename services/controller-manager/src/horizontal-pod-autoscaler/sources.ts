import {
  type HorizontalPodAutoscaler,
  HorizontalPodAutoscalers,
  Pods,
  parseLabelSelector,
  quantityMilliValue,
  type Stored,
} from "@flotilla/api";
import { objectKey, splitKey } from "@flotilla/client";
import type { Needs } from "../context.ts";
import { type Scale, Scales } from "../shared/scales.ts";
import { type Measured, MetricError, type MetricResult, measure } from "./measure.ts";
import { MetricsSource } from "./metrics.ts";
import { getSize, planByReplicaCount, type Target } from "./plan.ts";
import type { Readings } from "./readings.ts";
import type { Tolerance } from "./replicas.ts";

/**
 * What the autoscaler controller reads: the scale subresources of targets, their pods, and metrics.
 */
export class AutoscalerSources {
  readonly autoscalers;
  readonly scales: Scales;
  private readonly pods;
  private readonly metrics: MetricsSource;
  private readonly settings;
  /**
   * The selectors of the targets, by autoscaler. They reveal autoscalers that select the same pods.
   */
  private readonly selectors = new Map<string, string>();

  constructor(context: Needs<"client" | "informers" | "readPath", "horizontalPodAutoscaler">) {
    this.autoscalers = context.informers.informer(HorizontalPodAutoscalers);
    this.pods = context.informers.informer(Pods);
    this.scales = new Scales(context);
    this.metrics = new MetricsSource(context.readPath);
    this.settings = context.config.horizontalPodAutoscaler;
  }

  get informers() {
    return [this.autoscalers, this.pods, this.scales.informer];
  }

  /** Forgets an autoscaler's selector. Must be called when an autoscaler has been deleted. */
  forget(key: string): void {
    this.selectors.delete(key);
  }

  /** Reads the target, and the metrics if they are needed. */
  async read(
    autoscaler: Stored<HorizontalPodAutoscaler>,
    nowMs: number,
  ): Promise<{ target: Target | { failure: string }; readings?: Readings }> {
    const target = await this.getTarget(autoscaler).catch((error) => ({
      failure: (error as Error).message,
    }));
    if ("failure" in target || planByReplicaCount(autoscaler, getSize(target))) return { target };
    return { target, readings: await this.readMetrics(autoscaler, target.scale, nowMs) };
  }

  private async getTarget({ metadata, spec }: Stored<HorizontalPodAutoscaler>): Promise<Target> {
    const { apiVersion = "", kind, name } = spec.scaleTargetRef;
    const type = this.scales.findType(apiVersion, kind);
    if (!type) {
      throw new Error(
        `no matches for kind "${kind}" in group "${apiVersion.includes("/") ? apiVersion.split("/")[0] : ""}"`,
      );
    }
    return { type, scale: await this.scales.get(type, metadata.namespace, name) };
  }

  private async readMetrics(
    autoscaler: Stored<HorizontalPodAutoscaler>,
    scale: Scale,
    nowMs: number,
  ): Promise<Readings> {
    const key = objectKey(autoscaler.metadata);
    const { namespace } = autoscaler.metadata;
    const selector = scale.status.selector ?? "";
    if (selector === "") return { kind: "no-selector" };
    const problem = findSelectorProblem(selector);
    if (problem !== undefined) return { kind: "invalid-selector", problem };

    const matcher = parseLabelSelector(selector);
    const pods = this.pods.lister
      .list({ namespace })
      .filter((pod) => matcher.matches(pod.metadata.labels));

    this.selectors.set(key, selector);
    const overlapping = [...this.selectors].filter(([other, text]) => {
      const otherSelector = parseLabelSelector(text);
      return (
        splitKey(other).namespace === namespace &&
        pods.some((pod) => otherSelector.matches(pod.metadata.labels))
      );
    });
    if (overlapping.length > 1) {
      return { kind: "ambiguous", selector, autoscalers: overlapping.map(([other]) => other) };
    }

    const target: Measured = {
      namespace,
      selector,
      pods,
      specReplicas: scale.spec.replicas ?? 0,
      statusReplicas: scale.status.replicas,
      tolerance: resolveTolerance(autoscaler, this.settings.tolerance),
      readiness: {
        cpuInitializationMs: this.settings.cpuInitializationPeriodMs,
        initialDelayMs: this.settings.initialReadinessDelayMs,
      },
      nowMs,
      getResource: (apiVersion, kind) => this.getResource(apiVersion, kind),
    };

    const metrics = (autoscaler.spec.metrics ?? []).map((metric) =>
      measure(metric, target, this.metrics).catch(asReading),
    );
    return { kind: "measured", metrics: await Promise.all(metrics) };
  }

  private getResource(apiVersion = "", kind: string): string {
    const type = this.scales.findType(apiVersion, kind);
    if (!type) throw new Error(`no matches for kind "${kind}" in version "${apiVersion}"`);
    return type.group === "" ? type.resource : `${type.resource}.${type.group}`;
  }
}

/**
 * Returns why a selector can't be parsed. The operator of a custom resource may have written any
 * text into its status.
 */
function findSelectorProblem(selector: string): string | undefined {
  try {
    parseLabelSelector(selector);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

function asReading(error: unknown): MetricResult | MetricError {
  if (error instanceof MetricError) return error;
  throw error;
}

/** Returns the tolerance for each direction. The behavior can set its own (KEP-4951). */
function resolveTolerance({ spec }: HorizontalPodAutoscaler, fallback: number): Tolerance {
  const of = (text: unknown) =>
    text === undefined ? fallback : quantityMilliValue(String(text)) / 1000;
  return {
    up: of(spec?.behavior?.scaleUp?.tolerance),
    down: of(spec?.behavior?.scaleDown?.tolerance),
  };
}
