/** Validates the metadata of all kinds (apimachinery/pkg/api/validation/objectmeta.go). */
import type { ResourceDefinition } from "../definition.ts";
import type { FieldErrors } from "../field-error.ts";
import { jsonEqual } from "../json-equal.ts";
import {
  asPrefix,
  byteLength,
  dns1123LabelErrors,
  dns1123SubdomainErrors,
  labelValueErrors,
  qualifiedNameErrors,
} from "../names.ts";
import type { KubeObject, ObjectMeta, OwnerReference } from "../types.ts";

const MAX_ANNOTATIONS_BYTES = 256 * 1024;
export const ORPHAN_FINALIZER = "orphan";
export const FOREGROUND_FINALIZER = "foregroundDeletion";
/** The standard finalizers, which need no domain in their names. */
const STANDARD_FINALIZERS = ["kubernetes", ORPHAN_FINALIZER, FOREGROUND_FINALIZER];
const IMMUTABLE = "field is immutable";

/** What the rules for metadata depend on. */
export type MetaRules = Pick<ResourceDefinition, "namespaced"> & {
  readonly strategy: Pick<ResourceDefinition["strategy"], "nameErrors">;
};

export const subdomainName = (name: string, { isPrefix }: { isPrefix: boolean }): string[] =>
  dns1123SubdomainErrors(isPrefix ? asPrefix(name) : name);

export function validateMeta(rules: MetaRules, meta: ObjectMeta, errors: FieldErrors): void {
  const nameErrors = rules.strategy.nameErrors ?? subdomainName;
  if (meta.generateName) {
    errors.invalidEach(
      "metadata.generateName",
      meta.generateName,
      nameErrors(meta.generateName, { isPrefix: true }),
    );
  }
  if (!meta.name) {
    errors.required("metadata.name", "name or generateName is required");
  } else {
    errors.invalidEach("metadata.name", meta.name, nameErrors(meta.name, { isPrefix: false }));
  }
  if (rules.namespaced) {
    if (!meta.namespace) {
      errors.required("metadata.namespace");
    } else {
      errors.invalidEach("metadata.namespace", meta.namespace, dns1123LabelErrors(meta.namespace));
    }
  } else if (meta.namespace) {
    errors.forbidden("metadata.namespace", "not allowed on this type");
  }
  if ((meta.generation ?? 0) < 0) {
    errors.invalid("metadata.generation", meta.generation, "must be greater than or equal to 0");
  }
  validateLabels(meta.labels, "metadata.labels", errors);
  validateAnnotations(meta.annotations, "metadata.annotations", errors);
  validateOwners(meta.ownerReferences ?? [], errors);
  validateFinalizers(meta.finalizers ?? [], errors);
}

export function validateLabels(
  labels: Record<string, string> | undefined,
  field: string,
  errors: FieldErrors,
): void {
  for (const [key, value] of Object.entries(labels ?? {})) {
    errors.invalidEach(field, key, qualifiedNameErrors(key));
    errors.invalidEach(field, value, labelValueErrors(value));
  }
}

export function validateAnnotations(
  annotations: Record<string, string> | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (!annotations) return;
  for (const key of Object.keys(annotations)) {
    errors.invalidEach(field, key, qualifiedNameErrors(key.toLowerCase()));
  }
  if (areTooLarge(annotations)) errors.tooLong(field, MAX_ANNOTATIONS_BYTES);
}

export function areTooLarge(annotations: Record<string, string>): boolean {
  let sizeBytes = 0;
  for (const [key, value] of Object.entries(annotations)) {
    sizeBytes += byteLength(key) + byteLength(value);
  }
  return sizeBytes > MAX_ANNOTATIONS_BYTES;
}

function validateOwners(owners: readonly OwnerReference[], errors: FieldErrors): void {
  let controller = "";
  // Upstream's messages name the list, without the index of the reference.
  const field = "metadata.ownerReferences";
  owners.forEach((owner) => {
    const parts = (owner.apiVersion ?? "").split("/");
    if (parts.length > 2 || !parts.at(-1)) {
      errors.invalid(`${field}.apiVersion`, owner.apiVersion ?? "", "version must not be empty");
    }
    for (const name of ["kind", "name", "uid"] as const) {
      if (!owner[name]) errors.invalid(`${field}.${name}`, "", "must not be empty");
    }
    if (owner.apiVersion === "v1" && owner.kind === "Event") {
      errors.invalid(field, inOrder(owner), "v1, Kind=Event is disallowed from being an owner");
    }
    if (owner.controller !== true) return;
    const name = `${owner.kind}/${owner.name}`;
    if (controller !== "") {
      const names = `Found "true" in references for ${controller} and ${name}`;
      errors.invalid(
        "metadata.ownerReferences",
        owners.map(inOrder),
        `Only one reference can have Controller set to true. ${names}`,
      );
    }
    controller = name;
  });
}

/** Returns the reference with its fields in the order in which upstream's messages show them. */
const inOrder = ({
  apiVersion,
  kind,
  name,
  uid,
  controller,
  blockOwnerDeletion,
}: OwnerReference) => ({
  apiVersion,
  kind,
  name,
  uid,
  controller,
  blockOwnerDeletion,
});

/** Validates metadata.finalizers, or the spec.finalizers of a Namespace. */
export function validateFinalizerNames(
  finalizers: readonly string[],
  field: string,
  errors: FieldErrors,
): void {
  for (const finalizer of finalizers) {
    errors.invalidEach(field, finalizer, qualifiedNameErrors(finalizer));
    requireStandard(finalizer, field, errors);
  }
}

function requireStandard(finalizer: string, field: string, errors: FieldErrors): void {
  if (finalizer.includes("/") || STANDARD_FINALIZERS.includes(finalizer)) return;
  errors.invalid(
    field,
    finalizer,
    "name is neither a standard finalizer name nor is it fully qualified",
  );
}

/**
 * Groups in which finalizers may have any qualified name, because upstream validates these kinds
 * elsewhere.
 */
const LENIENT_GROUPS = new Set([
  "admissionregistration.k8s.io",
  "apiextensions.k8s.io",
  "apiregistration.k8s.io",
  "coordination.k8s.io",
  "node.k8s.io",
]);

function validateFinalizers(finalizers: readonly string[], errors: FieldErrors): void {
  const field = "metadata.finalizers";
  for (const finalizer of finalizers) {
    errors.invalidEach(field, finalizer, qualifiedNameErrors(finalizer));
  }
  if (finalizers.includes(ORPHAN_FINALIZER) && finalizers.includes(FOREGROUND_FINALIZER)) {
    errors.invalid(
      "metadata.finalizers",
      finalizers,
      "finalizer orphan and foregroundDeletion cannot be both set",
    );
  }
}

/** Checks that finalizers have a domain, unless they are standard ones. */
export function validateFinalizerDomains(
  def: ResourceDefinition,
  { finalizers = [] }: ObjectMeta,
  errors: FieldErrors,
): void {
  if (def.custom || def.strategy.checksMetadata === "last" || LENIENT_GROUPS.has(def.group)) return;
  for (const [index, finalizer] of finalizers.entries()) {
    requireStandard(finalizer, `metadata.finalizers[${index}]`, errors);
  }
}

/**
 * Warns about new finalizers of custom resources without a domain: another controller may use the
 * same name.
 */
export function finalizerWarnings(obj: KubeObject, old?: KubeObject): string[] {
  const known = new Set([
    ...(old?.metadata.finalizers ?? []),
    ORPHAN_FINALIZER,
    FOREGROUND_FINALIZER,
  ]);
  const added = (obj.metadata.finalizers ?? [])
    .filter((finalizer) => !known.has(finalizer) && !finalizer.includes("/"))
    .sort();
  const advice =
    "prefer a domain-qualified finalizer name including a path (/) to avoid accidental conflicts with other finalizer writers";
  return added.map((finalizer) => `metadata.finalizers: ${JSON.stringify(finalizer)}: ${advice}`);
}

const IMMUTABLE_FIELDS = [
  "name",
  "namespace",
  "uid",
  "creationTimestamp",
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
] as const;

/**
 * Reports changes to immutable metadata. Fields that the client left out have been filled in
 * before, so a difference is a change.
 */
export function validateMetaUpdate(obj: KubeObject, old: KubeObject, errors: FieldErrors): void {
  const { metadata } = obj;
  if (old.metadata.deletionTimestamp !== undefined) {
    const known = new Set(old.metadata.finalizers);
    const added = [...new Set(metadata.finalizers)]
      .filter((finalizer) => !known.has(finalizer))
      .sort();
    if (added.length > 0) {
      const list = added.map((finalizer) => JSON.stringify(finalizer)).join(", ");
      errors.forbidden(
        "metadata.finalizers",
        `no new finalizers can be added if the object is being deleted, found new finalizers []string{${list}}`,
      );
    }
  }
  for (const field of IMMUTABLE_FIELDS) {
    if (!jsonEqual(metadata[field], old.metadata[field])) {
      errors.invalid(`metadata.${field}`, metadata[field], IMMUTABLE);
    }
  }
}
