import { formatWarnings } from "../../../custom/format-warnings.ts";
import { createdColumn, defineResource, nameColumn, statusSubresource } from "../../../define.ts";
import { defaultWebhookClient } from "../../../validation/webhook-client.ts";
import { type CustomResourceDefinition, CustomResourceDefinitions } from "../types.ts";
import { validateCrd, validateCrdStatus, validateCrdUpdate, validateNewCrd } from "./validation.ts";

/**
 * The kind CustomResourceDefinition. The API server turns its objects into further kinds
 * (custom/definition.ts).
 */
export const customResourceDefinitions = defineResource(CustomResourceDefinitions, {
  shortNames: ["crd", "crds"],
  categories: ["api-extensions"],
  subresources: [
    statusSubresource<CustomResourceDefinition>("CustomResourceDefinition", {
      validateUpdate: validateCrdStatus,
    }),
  ],
  table: [nameColumn(), createdColumn()],
  defaults({ spec }) {
    if (!spec) return;
    const { names } = spec;
    if (names) {
      names.singular ||= (names.kind ?? "").toLowerCase();
      if (names.kind) names.listKind ||= `${names.kind}List`;
    }
    spec.conversion ??= { strategy: "None" };
    defaultWebhookClient(spec.conversion.webhook?.clientConfig);
  },
  strategy: {
    tracksGeneration: true,
    allowUnconditionalUpdate: false,
    prepareForCreate(crd) {
      crd.status = emptyStatus();
      recordStoredVersions(crd);
    },
    prepareForUpdate: recordStoredVersions,
    validate: validateCrd,
    validateCreate: validateNewCrd,
    validateUpdate: validateCrdUpdate,
    warnings: formatWarnings,
    // The CRD's custom resources are deleted first, so it can't be removed from etcd before it is
    // marked for deletion.
    holdsDeletion: ({ metadata }) => metadata.deletionTimestamp === undefined,
    markDeleted: addCleanupFinalizer,
  },
});

/** The API server removes this finalizer once the last custom resource is deleted. */
const INSTANCES_FINALIZER = "customresourcecleanup.apiextensions.k8s.io";

function addCleanupFinalizer(crd: CustomResourceDefinition): void {
  const { metadata, status } = crd;
  delete metadata.deletionGracePeriodSeconds;
  const conditions = status?.conditions ?? [];
  const message =
    "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon";
  const lastTransitionTime = metadata.deletionTimestamp!;
  const terminating = {
    type: "Terminating",
    status: "True",
    lastTransitionTime,
    reason: "InstanceDeletionPending",
    message,
  };
  crd.status = {
    ...emptyStatus(),
    ...status,
    conditions: conditions.some(({ type }) => type === terminating.type)
      ? conditions
      : [...conditions, terminating],
  };
  if (!metadata.finalizers?.includes(INSTANCES_FINALIZER)) {
    metadata.finalizers = [...(metadata.finalizers ?? []), INSTANCES_FINALIZER];
  }
}

type Status = NonNullable<CustomResourceDefinition["status"]>;

const emptyStatus = (): Status => ({ acceptedNames: { plural: "", kind: "" }, storedVersions: [] });

/**
 * Adds the storage version to status.storedVersions, which lists every version that objects may
 * still be stored in. A storage migration removes old versions from the list.
 */
function recordStoredVersions(crd: CustomResourceDefinition): void {
  const status = { ...emptyStatus(), ...crd.status };
  const stored = new Set(status.storedVersions);
  const current = crd.spec?.versions?.find(({ storage }) => storage);
  if (current) stored.add(current.name);
  crd.status = { ...status, storedVersions: [...stored] };
}
