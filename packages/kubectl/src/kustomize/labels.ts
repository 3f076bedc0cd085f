/**
 * Adds labels and annotations wherever they belong: to the objects, to the templates of pods, and
 * to selectors.
 */
import { isObject } from "@flotilla/api";
import { changeFields, TEMPLATES } from "./fields.ts";
import type { Labels } from "./kustomization.ts";
import type { Resource } from "./resource.ts";

type Pairs = Readonly<Record<string, string>>;

const AFFINITIES = ["podAffinity", "podAntiAffinity"].flatMap((kind) => [
  `affinity/${kind}/preferredDuringSchedulingIgnoredDuringExecution/podAffinityTerm/labelSelector/matchLabels`,
  `affinity/${kind}/requiredDuringSchedulingIgnoredDuringExecution/labelSelector/matchLabels`,
]);
const IN_TEMPLATES = [...AFFINITIES, "topologySpreadConstraints/labelSelector/matchLabels"].map(
  (path) => `spec/template/spec/${path}`,
);

/** Selectors that get the labels, also if they have none yet. */
const SELECTORS = new Map<string, string>(
  Object.entries({
    Service: "spec/selector",
    ReplicationController: "spec/selector",
    Deployment: "spec/selector/matchLabels",
    ReplicaSet: "spec/selector/matchLabels",
    DaemonSet: "spec/selector/matchLabels",
    StatefulSet: "spec/selector/matchLabels",
  }),
);
/** Selectors that only get them if they have some. */
const OTHER_SELECTORS = new Map<string, readonly string[]>(
  Object.entries({
    Deployment: IN_TEMPLATES,
    StatefulSet: IN_TEMPLATES,
    Job: ["spec/selector/matchLabels"],
    CronJob: ["spec/jobTemplate/spec/selector/matchLabels"],
    PodDisruptionBudget: ["spec/selector/matchLabels"],
    NetworkPolicy: [
      ...[
        "spec/podSelector/matchLabels",
        "spec/ingress/from/podSelector/matchLabels",
        "spec/egress/to/podSelector/matchLabels",
      ],
    ],
  }),
);

const add = (
  resource: Resource,
  path: string,
  pairs: Pairs,
  { create }: { create: boolean },
): void =>
  changeFields(
    resource.object,
    path,
    (value) => ({ ...(isObject(value) ? value : {}), ...pairs }),
    { create },
  );

function addToTemplates(resource: Resource, which: "labels" | "annotations", pairs: Pairs): void {
  const template = TEMPLATES.get(resource.kind);
  if (template) add(resource, `${template}metadata/${which}`, pairs, { create: true });
  if (resource.kind === "CronJob") {
    add(resource, `spec/jobTemplate/metadata/${which}`, pairs, { create: true });
  }
}

export function addLabels(
  resource: Resource,
  { pairs, includeSelectors, includeTemplates, fields = [] }: Labels,
): void {
  const { kind, group, version } = resource;
  for (const field of fields) {
    if (
      (field.kind ?? kind) === kind &&
      (field.group ?? group) === group &&
      (field.version ?? version) === version
    ) {
      add(resource, field.path, pairs, { create: field.create ?? false });
    }
  }
  Object.assign(resource.texts("labels"), pairs);
  if (!includeSelectors && !includeTemplates) return;
  addToTemplates(resource, "labels", pairs);
  const claims = (resource.object as { spec?: { volumeClaimTemplates?: unknown } }).spec
    ?.volumeClaimTemplates;
  if (kind === "StatefulSet" && claims) {
    for (const claim of [claims].flat()) {
      changeFields(claim, "metadata/labels", (value) => ({ ...(value as object), ...pairs }), {
        create: true,
      });
    }
  }
  if (!includeSelectors) return;
  const selector = SELECTORS.get(kind);
  if (selector) add(resource, selector, pairs, { create: true });
  for (const path of OTHER_SELECTORS.get(kind) ?? []) add(resource, path, pairs, { create: false });
}

export function addAnnotations(resource: Resource, pairs: Pairs): void {
  Object.assign(resource.texts("annotations"), pairs);
  addToTemplates(resource, "annotations", pairs);
}
