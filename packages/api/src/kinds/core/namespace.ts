import { ageColumn, column, defineResource, nameColumn, statusSubresource } from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { validateFinalizerNames } from "../../meta/validate.ts";
import { asPrefix, dns1123LabelErrors } from "../../names.ts";
import { type Namespace, Namespaces } from "./types.ts";

const NAME_LABEL = "kubernetes.io/metadata.name";

export const namespaces = defineResource(Namespaces, {
  shortNames: ["ns"],
  verbs: ["create", "delete", "get", "list", "patch", "update", "watch"],
  subresources: [
    {
      name: "finalize",
      kind: "Namespace",
      verbs: ["update"],
      style: "object",
      strategy: {
        // Only spec.finalizers may change.
        prepareForUpdate(namespace, old) {
          if (old.status) namespace.status = old.status;
        },
        validateUpdate({ spec }: Namespace, _old, errors) {
          for (const [index, name] of (spec?.finalizers ?? []).entries()) {
            validateFinalizerNames([name], `spec.finalizers[${index}]`, errors);
          }
        },
      },
    },
    statusSubresource<Namespace>("Namespace", { validateUpdate: validateStatus }),
  ],
  table: [
    nameColumn(),
    column("Status", (namespace) => namespace.status?.phase ?? ""),
    ageColumn(),
  ],
  defaults(namespace) {
    (namespace.status ??= {}).phase ||= "Active";
    const { name } = namespace.metadata;
    if (name) namespace.metadata.labels = { ...namespace.metadata.labels, [NAME_LABEL]: name };
  },
  strategy: {
    nameErrors: (name, { isPrefix }) => dns1123LabelErrors(isPrefix ? asPrefix(name) : name),
    prepareForCreate(namespace) {
      const finalizers = namespace.spec?.finalizers ?? [];
      namespace.spec = {
        finalizers: finalizers.includes("kubernetes") ? finalizers : [...finalizers, "kubernetes"],
      };
      namespace.status = { phase: "Active" };
      const { name } = namespace.metadata;
      if (name) namespace.metadata.labels = { ...namespace.metadata.labels, [NAME_LABEL]: name };
    },
    prepareForUpdate(namespace, old) {
      if (old.spec) namespace.spec = old.spec;
    },
    validate: ({ spec }, errors) =>
      validateFinalizerNames(spec?.finalizers ?? [], "spec.finalizers", errors),
    holdsDeletion: (namespace) => (namespace.spec?.finalizers?.length ?? 0) > 0,
    markDeleted(namespace) {
      // A namespace has no grace period: its controller decides when it is empty.
      delete namespace.metadata.deletionGracePeriodSeconds;
      namespace.status = { ...namespace.status, phase: "Terminating" };
    },
  },
  selectableFields: { "status.phase": (namespace) => namespace.status?.phase ?? "" },
});

function validateStatus(
  { metadata, status }: Namespace,
  _old: Namespace,
  errors: FieldErrors,
): void {
  const isDeleted = metadata.deletionTimestamp !== undefined;
  const phase = isDeleted ? "Terminating" : "Active";
  if (status?.phase === phase) return;
  const why = `may only be '${phase}' if \`deletionTimestamp\` is ${isDeleted ? "not " : ""}empty`;
  errors.invalid("status.Phase", status?.phase ?? "", why);
}
