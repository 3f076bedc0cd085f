import {
  formatQuantity,
  type HorizontalPodAutoscaler,
  type LabelSelector,
  type Pod,
  quantityMilliValue,
  type Stored,
} from "@flotilla/api";
import { assert } from "@flotilla/base";
import { printedSelector } from "../shared/printed-selector.ts";
import type { MetricsSource } from "./metrics.ts";
import {
  computeAverage,
  computeUtilization,
  getRequests,
  groupPods,
  proposeFromPods,
  proposeFromTotal,
  type ReadinessDelays,
  replicasForAverageValue,
  type Tolerance,
} from "./replicas.ts";

export type MetricSpec = NonNullable<
  NonNullable<HorizontalPodAutoscaler["spec"]>["metrics"]
>[number];
export type MetricStatus = NonNullable<
  NonNullable<HorizontalPodAutoscaler["status"]>["currentMetrics"]
>[number];

/** The target of an autoscaler, with everything that is needed to evaluate its metrics. */
export interface Measured {
  namespace: string;
  /** The selector of the pods, as text. */
  selector: string;
  pods: Stored<Pod>[];
  specReplicas: number;
  statusReplicas: number;
  tolerance: Tolerance;
  readiness: ReadinessDelays;
  nowMs: number;
  /**
   * Returns the resource of a referenced object, such as "ingresses.networking.k8s.io".
   * @throws Error if the kind is unknown
   */
  getResource(apiVersion: string | undefined, kind: string): string;
}

export interface MetricResult {
  replicas: number;
  /** Description of the metric, for messages such as "… above target". */
  name: string;
  status: MetricStatus;
}

/**
 * Thrown if a metric has no value. `reason` is for the condition, `message` for the condition and
 * the event, and `summary` for the event about all metrics.
 */
export class MetricError extends Error {
  override name = "MetricError";
  readonly reason: string;
  readonly summary: string;

  constructor(reason: string, message: string, summary: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
    this.summary = summary;
  }
}

const VALIDATED = "validation requires the source that the metric's type names";

const quantity = (milli: number, format: "DecimalSI" | "BinarySI" = "DecimalSI"): string =>
  formatQuantity({ nanos: BigInt(milli) * 1_000_000n, format });

/**
 * Returns how many replicas one metric needs.
 * @throws MetricError if the metric is invalid or cannot be read
 */
export async function measure(
  metric: MetricSpec,
  target: Measured,
  source: MetricsSource,
): Promise<MetricResult> {
  const wrapError = async (reason: string, prefix: string, result: Promise<MetricResult>) =>
    result.catch((error) => {
      const { message } = error as Error;
      throw new MetricError(reason, message, `${prefix}${message}`, { cause: error });
    });

  switch (metric.type) {
    case "Resource":
      return wrapError(
        "FailedGetResourceMetric",
        `failed to get ${metric.resource?.name} resource metric value: `,
        resource(metric, target, source),
      );
    case "ContainerResource": {
      const prefix = `failed to get ${metric.containerResource?.container} container metric value: `;
      return wrapError(
        "FailedGetContainerResourceMetric",
        prefix,
        resource(metric, target, source),
      );
    }
    case "Pods":
      assert(metric.pods, VALIDATED);
      return wrapError(
        "FailedGetPodsMetric",
        "failed to get pods metric value: ",
        podsMetric(metric.pods, target, source),
      );
    case "Object": {
      assert(metric.object, VALIDATED);
      const metricTarget = targetByType(metric.object.target);
      const more =
        metricTarget?.averageValue === undefined
          ? ""
          : `failed to get ${metric.object?.metric.name} object metric: `;

      return wrapError(
        "FailedGetObjectMetric",
        `failed to get object metric value: ${more}`,
        objectMetric(metric.object, target, source),
      );
    }
    case "External": {
      assert(metric.external, VALIDATED);
      const { metric: identifier, target: metricTarget } = metric.external;
      const more =
        metricTarget.averageValue === undefined
          ? `external metric ${identifier.name}`
          : `${identifier.name} external metric`;
      const prefix = `failed to get ${identifier.name} external metric value: failed to get ${more}: `;

      return wrapError(
        "FailedGetExternalMetric",
        prefix,
        externalMetric(metric.external, target, source),
      );
    }
    default: {
      const message = `unknown metric source type ${JSON.stringify(metric.type)}`;
      throw new MetricError("InvalidMetricSourceType", message, message);
    }
  }
}

async function resource(
  { type, resource, containerResource }: MetricSpec,
  target: Measured,
  source: MetricsSource,
): Promise<MetricResult> {
  const spec = containerResource ?? resource;
  assert(spec, VALIDATED);
  const { name, target: metricTarget } = spec;
  const container = containerResource?.container;

  const shown = (milli: number) => quantity(milli, name === "memory" ? "BinarySI" : "DecimalSI");
  const { pods, readiness, nowMs, specReplicas, tolerance } = target;
  const status = (current: NonNullable<MetricStatus["resource"]>["current"]): MetricStatus =>
    container === undefined
      ? { type, resource: { name, current } }
      : { type, containerResource: { name, container, current } };

  try {
    const values = await source
      .resource(name, target.namespace, target.selector, container)
      .catch((error) => {
        throw new Error(`unable to get metrics for resource ${name}: ${(error as Error).message}`, {
          cause: error,
        });
      });
    const groups = groupPods(pods, values, name, readiness, nowMs);
    const counted = new Map([...groups.counted].map(([pod, { value }]) => [pod, value]));

    if (metricTarget.averageValue !== undefined) {
      const desired = quantityMilliValue(metricTarget.averageValue);
      const replicas = proposeFromPods(
        specReplicas,
        pods,
        groups,
        tolerance,
        (some) => computeAverage(some) / desired,
        () => desired,
      );
      return {
        replicas,
        name: `${name} resource`,
        status: status({ averageValue: shown(computeAverage(counted)) }),
      };
    }

    const { averageUtilization } = metricTarget;
    assert(
      averageUtilization !== undefined,
      "validation requires averageValue or averageUtilization",
    );

    const requests = getRequests(pods, name, container);
    const computeRatio = (some: ReadonlyMap<string, number>) =>
      computeUtilization(some, requests).percent / averageUtilization;
    // A pod without a value is assumed to use all that it requests, or even more if the target is
    // above that.
    const assumed = (pod: string) =>
      Math.trunc((requests.get(pod)! * Math.max(100, averageUtilization)) / 100);
    const replicas = proposeFromPods(specReplicas, pods, groups, tolerance, computeRatio, assumed);

    const { percent, average } = computeUtilization(counted, requests);
    const current = { averageUtilization: percent, averageValue: shown(average) };
    const what = container === undefined ? "resource" : "container resource";
    return {
      replicas,
      name: `${name} ${what} utilization (percentage of request)`,
      status: status(current),
    };
  } catch (error) {
    throw new Error(
      `failed to get ${name} ${metricTarget.averageValue === undefined ? "utilization" : "usage"}: ${(error as Error).message}`,
      {
        cause: error,
      },
    );
  }
}

async function podsMetric(
  { metric, target: metricTarget }: NonNullable<MetricSpec["pods"]>,
  target: Measured,
  source: MetricsSource,
): Promise<MetricResult> {
  const values = await source
    .pods(metric.name, target.namespace, target.selector, metric.selector)
    .catch((error) => {
      throw new Error(`unable to get metric ${metric.name}: ${(error as Error).message}`, {
        cause: error,
      });
    });

  const groups = groupPods(target.pods, values, undefined, target.readiness, target.nowMs);
  const desired = quantityMilliValue(metricTarget.averageValue);
  const computeRatio = (some: ReadonlyMap<string, number>) => computeAverage(some) / desired;
  const replicas = proposeFromPods(
    target.specReplicas,
    target.pods,
    groups,
    target.tolerance,
    computeRatio,
    () => desired,
  );

  const average = computeAverage(
    new Map([...groups.counted].map(([pod, { value }]) => [pod, value])),
  );
  return {
    replicas,
    name: `pods metric ${metric.name}`,
    status: { type: "Pods", pods: { metric, current: { averageValue: quantity(average) } } },
  };
}

type MetricTarget = NonNullable<MetricSpec["object"]>["target"];

/**
 * Returns the target of an object's metric with only the value that its type chooses, since a
 * target may have both. Returns undefined if that value is missing.
 */
function targetByType({ type, value, averageValue }: MetricTarget): MetricTarget | undefined {
  if (type === "Value" && value !== undefined) return { type, value };
  return type === "AverageValue" && averageValue !== undefined ? { type, averageValue } : undefined;
}

async function objectMetric(
  spec: NonNullable<MetricSpec["object"]>,
  target: Measured,
  source: MetricsSource,
): Promise<MetricResult> {
  const { metric, describedObject } = spec;
  const { apiVersion, kind, name } = describedObject;
  const { namespace } = target;
  const metricTarget = targetByType(spec.target);
  if (!metricTarget) {
    throw new Error(
      "invalid object metric source: neither a value target nor an average value target was set",
    );
  }

  const total = await Promise.resolve()
    .then(() =>
      source.object(
        metric.name,
        namespace,
        target.getResource(apiVersion, kind),
        name,
        metric.selector,
      ),
    )
    .catch((error) => {
      // The parts are in upstream's odd order, since people search for this text.
      throw new Error(
        `unable to get metric ${metric.name}: ${kind} on ${namespace} ${name}/${(error as Error).message}`,
        { cause: error },
      );
    });

  const { replicas, current } = fromTotal(total, metricTarget, target);
  const shown =
    metricTarget.averageValue === undefined
      ? `${kind} metric ${metric.name}`
      : nameOfExternal(metric);
  return {
    replicas,
    name: shown,
    status: { type: "Object", object: { metric, describedObject, current } },
  };
}

async function externalMetric(
  spec: NonNullable<MetricSpec["external"]>,
  target: Measured,
  source: MetricsSource,
): Promise<MetricResult> {
  const { metric } = spec;
  const shown = printed(metric.selector);
  const total = await source
    .external(metric.name, target.namespace, metric.selector)
    .catch((error) => {
      throw new Error(
        `unable to get external metric ${target.namespace}/${metric.name}/${shown}: ${(error as Error).message}`,
        {
          cause: error,
        },
      );
    });
  const { replicas, current } = fromTotal(total, spec.target, target);
  return {
    replicas,
    name: nameOfExternal(metric),
    status: { type: "External", external: { metric, current } },
  };
}

function fromTotal(total: number, { value, averageValue }: MetricTarget, target: Measured) {
  const { specReplicas, statusReplicas, pods, tolerance } = target;
  if (averageValue !== undefined) {
    const { replicas, average } = replicasForAverageValue(
      statusReplicas,
      total,
      quantityMilliValue(averageValue),
      tolerance,
    );
    return { replicas, current: { averageValue: quantity(average) } };
  }
  return {
    replicas: proposeFromTotal(specReplicas, pods, total, quantityMilliValue(value), tolerance),
    current: { value: quantity(total) },
  };
}

/**
 * Names an external metric in messages. Upstream also uses this name for object metrics with a
 * per-pod target.
 */
const nameOfExternal = ({ name, selector }: { name: string; selector?: LabelSelector }) =>
  `external metric ${name}(${printed(selector)})`;

const printed = (selector: LabelSelector | undefined): string =>
  selector ? printedSelector(selector) : "nil";
