import {
  ageColumn,
  defineResource,
  nameColumn,
  scaleSubresource,
  statusSubresource,
  wideColumn,
} from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { asSent } from "../../schema/as-sent.ts";
import { matchesLabels } from "../../selectors.ts";
import { nonNegative } from "../../validation/common.ts";
import { formatLabels } from "../cells.ts";
import { defaultPodTemplate } from "./pod-spec/defaults.ts";
import { workloadWarnings } from "./pod-spec/warnings/index.ts";
import { type ReplicationController, ReplicationControllers } from "./types.ts";
import { containerImages, containerNames, countColumn } from "./workload/columns.ts";
import { keepTemplateLabels } from "./workload/labels.ts";
import { podNameWarnings } from "./workload/name-warnings.ts";
import { replicasScale } from "./workload/scale.ts";
import {
  validateReplicaStatus,
  validateWorkloadTemplate,
  withCounts,
} from "./workload/validation.ts";

const COUNTS = ["replicas"];

export const replicationControllers = defineResource(ReplicationControllers, {
  shortNames: ["rc"],
  categories: ["all"],
  subresources: [
    scaleSubresource(),
    statusSubresource<ReplicationController>("ReplicationController", {
      prepareForUpdate: keepTemplateLabels,
      validateUpdate: (controller, _old, errors) => validateReplicaStatus(controller, errors),
    }),
  ],
  scale: {
    // The selector of a ReplicationController is a plain map of labels, which Scale shows as text.
    get(controller) {
      const { selector, ...spec } = controller.spec ?? {};
      return replicasScale.get({
        ...controller,
        spec: { ...spec, selector: { matchLabels: selector } },
      });
    },
    path: replicasScale.path,
    set: replicasScale.set,
  },
  table: [
    nameColumn(),
    countColumn("Desired", ({ spec }) => spec?.replicas),
    countColumn("Current", ({ status }) => status?.replicas),
    countColumn("Ready", ({ status }) => status?.readyReplicas),
    ageColumn(),
    wideColumn("Containers", ({ spec }) => containerNames(spec?.template?.spec)),
    wideColumn("Images", ({ spec }) => containerImages(spec?.template?.spec)),
    wideColumn("Selector", ({ spec }) => formatLabels(spec?.selector)),
  ],
  defaults(controller) {
    controller.status = withCounts(controller.status, COUNTS);
    const { metadata, spec } = controller;
    if (!spec) return;
    const labels = spec.template?.metadata?.labels ?? {};
    if (Object.keys(labels).length > 0) {
      if (isEmpty(spec.selector)) spec.selector = { ...labels };
      if (isEmpty(metadata.labels)) metadata.labels = { ...labels };
    }
    spec.replicas ??= 1;
    defaultPodTemplate(spec.template);
  },
  strategy: {
    tracksGeneration: true,
    prepareForCreate(controller) {
      controller.status = withCounts<NonNullable<ReplicationController["status"]>>(
        undefined,
        COUNTS,
      );
    },
    orphansByDefault: true,
    validate,
    warnings: (controller, old) => [
      ...podNameWarnings(controller, old),
      // When a controller changes, upstream warns about its old template.
      ...workloadWarnings(controller, old, (old ?? controller).spec?.template),
    ],
  },
  selectableFields: { "status.replicas": (controller) => String(controller.status?.replicas ?? 0) },
});

const isEmpty = (labels: Record<string, string> | undefined): boolean =>
  Object.keys(labels ?? {}).length === 0;

function validate({ spec }: ReplicationController, errors: FieldErrors): void {
  nonNegative("spec.minReadySeconds", spec?.minReadySeconds, errors);
  if (isEmpty(spec?.selector)) errors.required("spec.selector");
  nonNegative("spec.replicas", spec?.replicas, errors);
  if (!spec?.template) return errors.required("spec.template");
  if (
    spec.selector &&
    !isEmpty(spec.selector) &&
    !matchesLabels(spec.selector, spec.template.metadata?.labels ?? {})
  ) {
    errors.invalid(
      "spec.template.metadata.labels",
      asSent(spec.template.metadata, "labels"),
      "`selector` does not match template `labels`",
    );
  }
  validateWorkloadTemplate("ReplicationController", spec, errors);
}
