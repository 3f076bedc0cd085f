/**
 * Converts HorizontalPodAutoscalers between autoscaling/v1 and v2 (upstream:
 * pkg/apis/autoscaling/v1/conversion.go).
 */

import { readJson } from "@flotilla/base";
import { jsonText } from "../../../json-text.ts";
import { inGoOrder } from "../../../patch/go-order.ts";
import { parseQuantity } from "../../../quantity.ts";
import { conform, isObject } from "../../../schema/conform.ts";
import { getStruct } from "../../../schema/schema.ts";
import type { HorizontalPodAutoscaler, HorizontalPodAutoscalerV1 } from "../types.ts";
import { ALL_ANNOTATIONS, ANNOTATIONS } from "./annotations.ts";
import type { Behavior } from "./defaults.ts";
import type { MetricStatus } from "./metric-cells.ts";
import type { MetricSpec } from "./validation.ts";

// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
type Json = Record<string, any>;

export function fromV2(autoscaler: HorizontalPodAutoscaler): HorizontalPodAutoscalerV1 {
  const { metadata, spec, status } = autoscaler;
  const cpu = (spec?.metrics ?? []).find(isCpuUtilization);
  const others = (spec?.metrics ?? []).filter((metric) => !isCpuUtilization(metric));
  const current = status?.currentMetrics ?? [];
  const percent = current.findLast(showsCpuUtilization)?.resource?.current.averageUtilization;

  const annotations: Record<string, string> = { ...metadata.annotations };
  if (others.length > 0) {
    annotations[ANNOTATIONS.metrics] = jsonText(ordered("MetricSpec", others).map(metricToV1));
  }
  if (current.length > 0) {
    annotations[ANNOTATIONS.currentMetrics] = jsonText(
      ordered("MetricStatus", current).map(statusToV1),
    );
  }
  if (status?.conditions?.length) {
    annotations[ANNOTATIONS.conditions] = jsonText(
      ordered("HorizontalPodAutoscalerCondition", status.conditions),
    );
  }
  if (spec?.behavior) {
    annotations[ANNOTATIONS.behavior] = JSON.stringify(behaviorToV1(spec.behavior));
  }

  const result: Json = {
    ...autoscaler,
    apiVersion: "autoscaling/v1",
    metadata: withAnnotations(metadata, annotations),
  };

  if (spec) {
    const { metrics: _, behavior: __, ...same } = spec;
    const target = cpu?.resource?.target.averageUtilization;
    result["spec"] = {
      ...same,
      ...(target === undefined ? {} : { targetCPUUtilizationPercentage: target }),
    };
  }

  if (status) {
    const { currentMetrics: _, conditions: __, ...same } = status;
    const used = percent === undefined ? {} : { currentCPUUtilizationPercentage: percent };
    result["status"] = { ...same, currentReplicas: status.currentReplicas ?? 0, ...used };
  }
  return result as HorizontalPodAutoscalerV1;
}

export function toV2(autoscaler: HorizontalPodAutoscalerV1): HorizontalPodAutoscaler {
  const { metadata, spec, status } = autoscaler;
  const { metrics, currentMetrics, conditions, behavior } = readAnnotations(metadata.annotations);
  const plain = Object.entries(metadata.annotations ?? {}).filter(
    ([key]) => !ALL_ANNOTATIONS.includes(key),
  );
  const result: Json = {
    ...autoscaler,
    apiVersion: "autoscaling/v2",
    metadata: withAnnotations(metadata, Object.fromEntries(plain)),
  };

  if (spec) {
    const { targetCPUUtilizationPercentage: percent, ...same } = spec;
    const target = { type: "Utilization", averageUtilization: percent };
    const cpu =
      percent === undefined ? [] : [{ type: "Resource", resource: { name: "cpu", target } }];
    const all = [...(metrics ?? []), ...cpu];
    result["spec"] = {
      ...same,
      ...(all.length > 0 ? { metrics: all } : {}),
      ...(behavior ? { behavior } : {}),
    };
  }

  if (status) {
    const { currentCPUUtilizationPercentage: percent, currentReplicas, ...rest } = status;
    // Version v2 omits currentReplicas if it is zero.
    const same = currentReplicas ? { ...rest, currentReplicas } : rest;
    const cpu =
      percent === undefined
        ? []
        : [
            {
              type: "Resource",
              resource: { name: "cpu", current: { averageUtilization: percent } },
            },
          ];
    const all = currentMetrics ?? cpu;

    result["status"] = {
      ...same,
      ...(all.length > 0 ? { currentMetrics: all } : {}),
      ...(conditions ? { conditions } : {}),
    };
  }

  return result as HorizontalPodAutoscaler;
}

const isCpuUtilization = ({ type, resource }: MetricSpec): boolean =>
  type === "Resource" &&
  resource?.name === "cpu" &&
  resource.target.averageUtilization !== undefined;

const showsCpuUtilization = ({ type, resource }: MetricStatus): boolean =>
  type === "Resource" &&
  resource?.name === "cpu" &&
  resource.current.averageUtilization !== undefined;

/**
 * Orders the fields of each item as Go does. The annotation must not depend on the order in which
 * the client wrote the fields, or it would appear to change.
 */
const ordered = <T extends object>(type: string, list: readonly T[]): T[] =>
  list.map((item) => inGoOrder(getStruct(`autoscaling/v2.${type}`), item as Json) as T);

function withAnnotations<M extends { annotations?: Record<string, string> }>(
  metadata: M,
  annotations: Record<string, string>,
): M {
  const { annotations: _, ...rest } = metadata;
  return (Object.keys(annotations).length > 0 ? { ...rest, annotations } : rest) as M;
}

/** Reads the annotations as fields of version v2. */
function readAnnotations(annotations: Record<string, string> = {}) {
  /**
   * Reads and converts an annotation. It is ignored if it holds no JSON, or JSON that doesn't fit
   * its field in the spec or the status.
   */
  const read = <T>(
    part: "Spec" | "Status",
    name: keyof typeof ANNOTATIONS,
    // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
    convert: (value: any) => T,
  ): T | undefined => {
    const text = annotations[ANNOTATIONS[name]];
    if (text === undefined) return undefined;
    try {
      const owner = { [name]: convert(readJson(text)) };
      conform(getStruct(`autoscaling/v2.HorizontalPodAutoscaler${part}`), owner);
      return owner[name];
    } catch {
      // The annotation can hold any text. As in upstream, a malformed one is ignored.
      return undefined;
    }
  };

  const behavior = read("Spec", "behavior", withLowerCaseNames) as Json | undefined;
  return {
    metrics: read("Spec", "metrics", (list: Json[]) => list.map(metricToV2)),
    currentMetrics: read("Status", "currentMetrics", (list: Json[]) => list.map(statusToV2)),
    conditions: read("Status", "conditions", (list: Json[]) => list),
    behavior: behavior?.["scaleUp"] || behavior?.["scaleDown"] ? behavior : undefined,
  };
}

/**
 * Converts scaling behavior to the JSON of its v1 annotation. Upstream writes the behavior with its
 * internal names, and with null for what isn't set.
 */
function behaviorToV1({ scaleUp, scaleDown }: Behavior): Json {
  const format = (rules: Behavior["scaleUp"]) =>
    rules && {
      StabilizationWindowSeconds: rules.stabilizationWindowSeconds ?? null,
      SelectPolicy: rules.selectPolicy ?? null,
      Policies:
        rules.policies?.map(({ type, value, periodSeconds }) => ({
          Type: type,
          Value: value,
          PeriodSeconds: periodSeconds,
        })) ?? null,
      Tolerance: rules.tolerance ?? null,
    };
  return { ScaleUp: format(scaleUp) ?? null, ScaleDown: format(scaleDown) ?? null };
}

/**
 * Turns internal names such as "ScaleUp" into the names that version v2 uses. Clients may use
 * either.
 */
function withLowerCaseNames(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withLowerCaseNames);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [
      name.charAt(0).toLowerCase() + name.slice(1),
      withLowerCaseNames(member),
    ]),
  );
}

const defined = (object: Json): Json =>
  Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined));

function metricToV1(metric: MetricSpec): Json {
  const { type, resource, containerResource, pods, object, external } = metric;

  const usage = ({ name, target }: NonNullable<typeof resource>) =>
    defined({
      name,
      targetAverageUtilization: target.averageUtilization,
      targetAverageValue: target.averageValue,
    });

  return defined({
    type,
    resource: resource && usage(resource),
    containerResource: containerResource && {
      ...usage(containerResource),
      container: containerResource.container,
    },
    pods:
      pods &&
      defined({
        metricName: pods.metric.name,
        targetAverageValue: pods.target.averageValue ?? "0",
        selector: pods.metric.selector,
      }),
    object:
      object &&
      defined({
        target: object.describedObject,
        metricName: object.metric.name,
        targetValue: object.target.value ?? "0",
        selector: object.metric.selector,
        averageValue: object.target.averageValue,
      }),
    external:
      external &&
      defined({
        metricName: external.metric.name,
        metricSelector: external.metric.selector,
        targetValue: external.target.value,
        targetAverageValue: external.target.averageValue,
      }),
  });
}

function metricToV2(metric: Json): Json {
  const { type, resource, containerResource, pods, object, external } = metric;

  const usage = ({
    name,
    targetAverageUtilization: averageUtilization,
    targetAverageValue: averageValue,
  }: Json) => ({
    name,
    target: defined({
      type: averageUtilization === undefined ? "AverageValue" : "Utilization",
      averageUtilization,
      averageValue,
    }),
  });

  return defined({
    type,
    resource: resource && usage(resource),
    containerResource: containerResource && {
      ...usage(containerResource),
      container: containerResource.container,
    },
    pods: pods && {
      metric: defined({ name: pods.metricName, selector: pods.selector }),
      target: { type: "AverageValue", averageValue: pods.targetAverageValue ?? "0" },
    },
    object: object && {
      describedObject: object.target,
      metric: defined({ name: object.metricName, selector: object.selector }),
      target: objectTarget(object),
    },
    external: external && {
      metric: defined({ name: external.metricName, selector: external.metricSelector }),
      target: defined({
        type: external.targetValue === undefined ? "AverageValue" : "Value",
        value: external.targetValue,
        averageValue: external.targetAverageValue,
      }),
    },
  });
}

/**
 * Converts the target of an object metric from version v1. Version v1 always has a target value. If
 * averageValue is set, a value of zero means unset.
 */
function objectTarget({ targetValue: value = "0", averageValue }: Json): Json {
  if (averageValue === undefined) return { type: "Value", value };
  return {
    type: "AverageValue",
    ...(parseQuantity(String(value)).nanos === 0n ? {} : { value }),
    averageValue,
  };
}

function statusToV1(status: MetricStatus): Json {
  const { type, resource, containerResource, pods, object, external } = status;

  const usage = ({ name, current }: NonNullable<typeof resource>) =>
    defined({
      name,
      currentAverageUtilization: current.averageUtilization,
      currentAverageValue: current.averageValue ?? "0",
    });

  return defined({
    type,
    resource: resource && usage(resource),
    containerResource: containerResource && {
      ...usage(containerResource),
      container: containerResource.container,
    },
    pods:
      pods &&
      defined({
        metricName: pods.metric.name,
        currentAverageValue: pods.current.averageValue ?? "0",
        selector: pods.metric.selector,
      }),
    object:
      object &&
      defined({
        target: object.describedObject,
        metricName: object.metric.name,
        currentValue: object.current.value ?? "0",
        selector: object.metric.selector,
        averageValue: object.current.averageValue,
      }),
    external:
      external &&
      defined({
        metricName: external.metric.name,
        metricSelector: external.metric.selector,
        currentValue: external.current.value ?? "0",
        currentAverageValue: external.current.averageValue,
      }),
  });
}

function statusToV2(status: Json): Json {
  const { type, resource, containerResource, pods, object, external } = status;

  const usage = (source: Json) => ({
    name: source["name"],
    current: defined({
      averageUtilization: source["currentAverageUtilization"],
      averageValue: source["currentAverageValue"] ?? "0",
    }),
  });

  return defined({
    type,
    resource: resource && usage(resource),
    containerResource: containerResource && {
      ...usage(containerResource),
      container: containerResource.container,
    },
    pods: pods && {
      metric: defined({ name: pods.metricName, selector: pods.selector }),
      current: { averageValue: pods.currentAverageValue ?? "0" },
    },
    object: object && {
      describedObject: object.target,
      metric: defined({ name: object.metricName, selector: object.selector }),
      current: defined({ value: object.currentValue ?? "0", averageValue: object.averageValue }),
    },
    external: external && {
      metric: defined({ name: external.metricName, selector: external.metricSelector }),
      current: defined({
        value: external.currentValue ?? "0",
        averageValue: external.currentAverageValue,
      }),
    },
  });
}
