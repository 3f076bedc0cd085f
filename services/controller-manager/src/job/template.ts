import { type Container, Jobs, type Pod, type PodTemplateSpec } from "@flotilla/api";
import { controllerRef } from "@flotilla/controller";
import { podFromTemplate } from "../shared/pod-control.ts";
import { matchPodFailurePolicy } from "./failure-policy.ts";
import {
  COMPLETION_INDEX,
  FAILURES,
  IGNORED_FAILURES,
  inheritedCount,
  TRACKING_FINALIZER,
} from "./pods.ts";
import type { JobView } from "./view.ts";

const INDEX_VARIABLE = "JOB_COMPLETION_INDEX";
/** generateName appends five characters, and a pod's name should fit into a hostname of 63. */
const MAX_PREFIX_CHARS = 58;

/**
 * Creates a Job's pod. In an indexed Job, the pod gets its index as an annotation, a label, its
 * hostname and an environment variable.
 */
export function buildJobPod(view: JobView, index: number | undefined): Pod {
  const { job } = view;
  const { metadata = {}, spec } = job.spec.template;
  const finalizers = [...new Set([...(metadata.finalizers ?? []), TRACKING_FINALIZER])];

  const make = (template: PodTemplateSpec) =>
    podFromTemplate(template, job.metadata, controllerRef(Jobs, job));
  if (index === undefined || !spec) return make({ metadata: { ...metadata, finalizers }, spec });

  const name = job.metadata.name;
  const pod = make({
    metadata: {
      ...metadata,
      finalizers,
      labels: { ...metadata.labels, [COMPLETION_INDEX]: String(index) },
      annotations: {
        ...metadata.annotations,
        [COMPLETION_INDEX]: String(index),
        ...(view.failedIndexes ? failureCounts(view, index) : {}),
      },
    },
    spec: {
      ...spec,
      hostname: `${name}-${index}`,
      containers: spec.containers.map(withIndexVariable),
      ...(spec.initContainers
        ? { initContainers: spec.initContainers.map(withIndexVariable) }
        : {}),
    },
  });

  const suffix = `-${index}-`;
  pod.metadata.generateName = name.slice(0, MAX_PREFIX_CHARS - suffix.length) + suffix;
  return pod;
}

function withIndexVariable(container: Container): Container {
  if (container.env?.some(({ name }) => name === INDEX_VARIABLE)) return container;
  const fieldRef = { apiVersion: "v1", fieldPath: `metadata.labels['${COMPLETION_INDEX}']` };
  return {
    ...container,
    env: [...(container.env ?? []), { name: INDEX_VARIABLE, valueFrom: { fieldRef } }],
  };
}

/**
 * Returns the annotations with the number of failures for an index. Each pod passes them on to the
 * next, since failed pods may be deleted.
 */
function failureCounts({ job, awaitingSuccessor }: JobView, index: number): Record<string, string> {
  const before = awaitingSuccessor.get(index);
  if (!before) return { [FAILURES]: "0" };
  const { counts } = matchPodFailurePolicy(job, before);
  const ignored = inheritedCount(before, IGNORED_FAILURES) + (counts ? 0 : 1);
  return {
    [FAILURES]: String(inheritedCount(before, FAILURES) + (counts ? 1 : 0)),
    ...(ignored > 0 ? { [IGNORED_FAILURES]: String(ignored) } : {}),
  };
}
