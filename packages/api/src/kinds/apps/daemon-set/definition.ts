import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
} from "../../../define.ts";
import { annotatedNumber } from "../../../meta/annotations.ts";
import { semanticEqual } from "../../../schema/semantic-equal.ts";
import { immutable } from "../../../validation/common.ts";
import { formatLabels } from "../../cells.ts";
import { defaultPodTemplate } from "../../core/pod-spec/defaults.ts";
import { workloadWarnings } from "../../core/pod-spec/warnings/index.ts";
import { countColumn, templateColumns } from "../../core/workload/columns.ts";
import { withCounts } from "../../core/workload/validation.ts";
import { type DaemonSet, DaemonSets } from "../types.ts";
import { validateDaemonSet, validateDaemonSetStatus } from "./validation.ts";

const COUNTS = [
  "currentNumberScheduled",
  "desiredNumberScheduled",
  "numberMisscheduled",
  "numberReady",
];
/**
 * This annotation counts changes of the template. Old clients read it, because extensions/v1beta1
 * had a field for it.
 */
const TEMPLATE_GENERATION = "deprecated.daemonset.template.generation";

export const daemonSets = defineResource(DaemonSets, {
  shortNames: ["ds"],
  categories: ["all"],
  hiddenAnnotation: TEMPLATE_GENERATION,
  subresources: [
    statusSubresource<DaemonSet>("DaemonSet", {
      prepareForUpdate: (set, old) => setTemplateGeneration(set, templateGeneration(old)),
      validateUpdate: validateDaemonSetStatus,
    }),
  ],
  table: [
    nameColumn(),
    countColumn("Desired", ({ status }) => status?.desiredNumberScheduled),
    countColumn("Current", ({ status }) => status?.currentNumberScheduled),
    countColumn("Ready", ({ status }) => status?.numberReady),
    countColumn("Up-to-date", ({ status }) => status?.updatedNumberScheduled),
    countColumn("Available", ({ status }) => status?.numberAvailable),
    column("Node Selector", ({ spec }) => formatLabels(spec?.template?.spec?.nodeSelector)),
    ageColumn(),
    ...templateColumns<DaemonSet>(),
  ],
  defaults(set) {
    set.status = withCounts(set.status, COUNTS);
    setTemplateGeneration(
      set,
      annotatedNumber(set.metadata.annotations?.[TEMPLATE_GENERATION] ?? "0", "DaemonSet"),
    );
    const { spec } = set;
    if (!spec) return;
    spec.revisionHistoryLimit ??= 10;
    spec.updateStrategy ??= {};
    spec.updateStrategy.type ||= "RollingUpdate";
    if (spec.updateStrategy.type === "RollingUpdate") {
      spec.updateStrategy.rollingUpdate ??= {};
      spec.updateStrategy.rollingUpdate.maxUnavailable ??= 1;
    }
    if (spec.updateStrategy.rollingUpdate) {
      // With type "OnDelete" upstream sets no default, but these fields aren't optional in its
      // internal type.
      spec.updateStrategy.rollingUpdate.maxUnavailable ??= 0;
      spec.updateStrategy.rollingUpdate.maxSurge ??= 0;
    }
    defaultPodTemplate(spec.template);
  },
  strategy: {
    tracksGeneration: true,
    checksUpdateFirst: true,
    prepareForCreate(set) {
      set.status = withCounts<NonNullable<DaemonSet["status"]>>(undefined, COUNTS);
      // A DaemonSet restored from a backup keeps its template generation.
      const given = templateGeneration(set);
      setTemplateGeneration(set, Number.isSafeInteger(given) && given > 1 ? given : 1);
    },
    prepareForUpdate(set, old) {
      const isSame = semanticEqual(
        "core/v1.PodTemplateSpec",
        set.spec?.template,
        old.spec?.template,
      );
      setTemplateGeneration(set, templateGeneration(old) + (isSame ? 0 : 1));
    },
    validate: validateDaemonSet,
    warnings: (set, old) =>
      old && templateGeneration(set) === templateGeneration(old)
        ? []
        : workloadWarnings(set, old, set.spec?.template),
    validateUpdate: (set, old, errors) =>
      immutable("spec.selector", set.spec?.selector, old.spec?.selector, errors),
  },
});

const templateGeneration = ({ metadata }: DaemonSet): number =>
  Number(metadata.annotations?.[TEMPLATE_GENERATION] ?? 0);

function setTemplateGeneration({ metadata }: DaemonSet, generation: number | bigint): void {
  metadata.annotations = { ...metadata.annotations, [TEMPLATE_GENERATION]: String(generation) };
}
