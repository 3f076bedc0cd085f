/**
 * The built-in kinds that are served in two versions with different fields. Their field managers
 * may have used either.
 */
import { unconvertible } from "../apply/read-configuration.ts";
import { kindShape } from "../apply/typed.ts";
import { decodeTree, groupVersion } from "../decode.ts";
import type { KindVersions, ResourceDefinition } from "../definition.ts";
import { cloneJson } from "../json-equal.ts";
import { errorWithoutReason } from "../status.ts";
import type { KubeObject } from "../types.ts";
import { defaultMetrics } from "./autoscaling/horizontal-pod-autoscaler/defaults.ts";
import { horizontalPodAutoscalers } from "./autoscaling/horizontal-pod-autoscaler/definition.ts";
import { fromV2, toV2 } from "./autoscaling/horizontal-pod-autoscaler/v1-conversion.ts";
import { horizontalPodAutoscalersV1 } from "./autoscaling/horizontal-pod-autoscaler/v1-definition.ts";
import type { HorizontalPodAutoscaler, HorizontalPodAutoscalerV1 } from "./autoscaling/types.ts";
import { events } from "./core/event/definition.ts";
import { eventsV1 } from "./events/event.ts";

/** Returns the definition with its `versions`, if its kind has two. */
export function withVersions(def: ResourceDefinition): ResourceDefinition {
  if (AUTOSCALERS.includes(def)) {
    return {
      ...def,
      versions: { find: createVersionFinder(AUTOSCALERS), convert: convertAutoscaler },
    };
  }
  // Upstream doesn't convert between groups here. So a write through one group of events removes
  // the managers of the other.
  if (def === events || def === eventsV1) {
    return { ...def, versions: { find: createVersionFinder([def]), convert: (obj) => obj } };
  }
  return def;
}

const AUTOSCALERS: readonly ResourceDefinition[] = [
  horizontalPodAutoscalers,
  horizontalPodAutoscalersV1,
];

function createVersionFinder(definitions: readonly ResourceDefinition[]): KindVersions["find"] {
  return (apiVersion) => {
    const def = definitions.find(
      ({ group, version }) => groupVersion(group, version) === apiVersion,
    );
    return def && { shape: kindShape(def) };
  };
}

function convertAutoscaler(obj: KubeObject, apiVersion: string): KubeObject {
  if (apiVersion === "autoscaling/v1") {
    return fromV2(decoded(horizontalPodAutoscalers, obj) as HorizontalPodAutoscaler) as KubeObject;
  }
  const converted = toV2(decoded(horizontalPodAutoscalersV1, obj) as HorizontalPodAutoscalerV1);
  // Of all defaults, only the metric belongs to the conversion, because in v1 no target means the
  // default target.
  if (converted.spec) defaultMetrics(converted.spec);
  return converted as KubeObject;
}

/**
 * Decodes the result of a merge, which still has the values as the client wrote them, such as
 * nulls.
 */
function decoded(def: ResourceDefinition, obj: KubeObject): KubeObject {
  const reject = (problem: string) => errorWithoutReason(unconvertible(def, problem));
  return decodeTree(def, cloneJson(obj), undefined, { converted: true, reject }).object;
}
