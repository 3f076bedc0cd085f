import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  scaleSubresource,
  statusSubresource,
} from "../../../define.ts";
import { asPrefix, dns1123LabelErrors } from "../../../names.ts";
import { defaultClaimTemplate } from "../../core/persistent-volume-claim/defaults.ts";
import { claimSpecWarnings } from "../../core/persistent-volume-claim/warnings.ts";
import { defaultPodTemplate } from "../../core/pod-spec/defaults.ts";
import { workloadWarnings } from "../../core/pod-spec/warnings/index.ts";
import { templateColumns } from "../../core/workload/columns.ts";
import { replicasScale } from "../../core/workload/scale.ts";
import { withCounts } from "../../core/workload/validation.ts";
import { type StatefulSet, StatefulSets } from "../types.ts";
import {
  validateStatefulSet,
  validateStatefulSetStatus,
  validateStatefulSetUpdate,
} from "./validation.ts";

const COUNTS = ["replicas", "availableReplicas"];

export const statefulSets = defineResource(StatefulSets, {
  shortNames: ["sts"],
  categories: ["all"],
  subresources: [
    scaleSubresource(),
    statusSubresource<StatefulSet>("StatefulSet", { validateUpdate: validateStatefulSetStatus }),
  ],
  scale: replicasScale,
  table: [
    nameColumn(),
    column("Ready", ({ spec, status }) => `${status?.readyReplicas ?? 0}/${spec?.replicas ?? 0}`),
    ageColumn(),
    ...templateColumns<StatefulSet>().filter(({ name }) => name !== "Selector"),
  ],
  defaults(set) {
    set.status = withCounts(set.status, COUNTS);
    const { spec } = set;
    if (!spec) return;
    spec.podManagementPolicy ||= "OrderedReady";
    spec.updateStrategy ??= {};
    if (!spec.updateStrategy.type) {
      spec.updateStrategy.type = "RollingUpdate";
      spec.updateStrategy.rollingUpdate ??= {};
    }
    if (spec.updateStrategy.type === "RollingUpdate" && spec.updateStrategy.rollingUpdate) {
      spec.updateStrategy.rollingUpdate.partition ??= 0;
    }
    const retention = (spec.persistentVolumeClaimRetentionPolicy ??= {});
    retention.whenDeleted ||= "Retain";
    retention.whenScaled ||= "Retain";
    spec.replicas ??= 1;
    spec.revisionHistoryLimit ??= 10;
    defaultPodTemplate(spec.template);
    for (const claim of spec.volumeClaimTemplates ?? []) defaultClaimTemplate(claim);
  },
  strategy: {
    tracksGeneration: true,
    // The name is the start of each pod's hostname.
    nameErrors: (name, { isPrefix }) => dns1123LabelErrors(isPrefix ? asPrefix(name) : name),
    prepareForCreate(set) {
      set.status = withCounts<NonNullable<StatefulSet["status"]>>(undefined, COUNTS);
    },
    validateCreate: (set, errors) => validateStatefulSet(set, { isNew: true }, errors),
    validateUpdate(set, old, errors) {
      validateStatefulSet(set, { isNew: false }, errors);
      validateStatefulSetUpdate(set, old, errors);
    },
    warnings(set: StatefulSet, old) {
      const history = set.spec?.revisionHistoryLimit ?? 0;
      return [
        ...workloadWarnings(set, old, set.spec?.template),
        // Upstream spells the path in these two ways.
        ...(set.spec?.volumeClaimTemplates ?? []).flatMap(({ spec }, index) =>
          claimSpecWarnings(spec, `spec.volumeClaimTemplates[${index}]${old ? ".Spec" : ""}`),
        ),
        ...(history < 0
          ? [
              "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended",
            ]
          : []),
      ];
    },
  },
});
