import {
  ageColumn,
  defineResource,
  nameColumn,
  scaleSubresource,
  statusSubresource,
} from "../../define.ts";
import { immutable, nonNegative } from "../../validation/common.ts";
import { defaultPodTemplate } from "../core/pod-spec/defaults.ts";
import { workloadWarnings } from "../core/pod-spec/warnings/index.ts";
import { countColumn, templateColumns } from "../core/workload/columns.ts";
import { podNameWarnings } from "../core/workload/name-warnings.ts";
import { replicasScale } from "../core/workload/scale.ts";
import {
  validateReplicaStatus,
  validateSelectorAndTemplate,
  withCounts,
} from "../core/workload/validation.ts";
import { type ReplicaSet, ReplicaSets } from "./types.ts";

const COUNTS = ["replicas"];

export const replicaSets = defineResource(ReplicaSets, {
  shortNames: ["rs"],
  categories: ["all"],
  subresources: [
    scaleSubresource(),
    statusSubresource<ReplicaSet>("ReplicaSet", {
      validateUpdate: (set, _old, errors) => validateReplicaStatus(set, errors),
    }),
  ],
  scale: replicasScale,
  table: [
    nameColumn(),
    countColumn("Desired", ({ spec }) => spec?.replicas),
    countColumn("Current", ({ status }) => status?.replicas),
    countColumn("Ready", ({ status }) => status?.readyReplicas),
    ageColumn(),
    ...templateColumns<ReplicaSet>(),
  ],
  defaults(set) {
    set.status = withCounts(set.status, COUNTS);
    const { spec } = set;
    if (!spec) return;
    spec.replicas ??= 1;
    defaultPodTemplate(spec.template);
  },
  strategy: {
    tracksGeneration: true,
    prepareForCreate(set) {
      set.status = withCounts<NonNullable<ReplicaSet["status"]>>(undefined, COUNTS);
    },
    validate(set, errors) {
      nonNegative("spec.replicas", set.spec?.replicas, errors);
      nonNegative("spec.minReadySeconds", set.spec?.minReadySeconds, errors);
      // Upstream's message for ReplicaSets says "deployment" as well.
      validateSelectorAndTemplate("deployment", "ReplicaSet", set.spec ?? {}, errors);
    },
    warnings: (set, old) => [
      ...podNameWarnings(set, old),
      ...workloadWarnings(set, old, set.spec?.template),
    ],
    validateUpdate: (set, old, errors) =>
      immutable("spec.selector", set.spec?.selector, old.spec?.selector, errors),
  },
});
