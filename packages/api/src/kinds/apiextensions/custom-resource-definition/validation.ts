/**
 * Validates CustomResourceDefinitions, in the order of upstream's messages (upstream:
 * apiextensions-apiserver/pkg/apis/apiextensions/validation).
 */

import { zip } from "@flotilla/base";
import { checkPatternBudget } from "../../../custom/pattern-budget.ts";
import { checkedParts } from "../../../custom/schema-paths.ts";
import { validateParts } from "../../../custom/validate-schema.ts";
import { type FieldError, FieldErrors } from "../../../field-error.ts";
import { internalForm } from "../../../internal/form.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { isConditionTrue } from "../../../meta/conditions.ts";
import { byteLength, dns1035LabelErrors, dns1123SubdomainErrors } from "../../../names.ts";
import { isObject } from "../../../schema/conform.ts";
import { immutable, oneOf } from "../../../validation/common.ts";
import { isRequestUri } from "../../../validation/uri.ts";
import { validateWebhookClient } from "../../../validation/webhook-client.ts";
import { validateReviewVersions } from "../../admissionregistration/webhook-validation.ts";
import type { CustomResourceDefinition } from "../types.ts";

type Spec = CustomResourceDefinition["spec"];

const SCOPES = ["Cluster", "Namespaced"];
const APPROVAL_ANNOTATION = "api-approved.kubernetes.io";
const PROTECTED_GROUP = /(^|\.)(k8s\.io|kubernetes\.io)$/;
const WITH_HOST = /^[^:/]+:\/\/(?:[^/?]*@)?[^/?@]+(?:[/?]|$)/;
const WRONG_NAME = 'must be spec.names.plural+"."+spec.group';
const MAX_WARNING_BYTES = 256;

export function validateCrd(crd: CustomResourceDefinition, errors: FieldErrors): void {
  const spec: Partial<Spec> = crd.spec ?? {};
  const { group = "", names = { kind: "", plural: "" }, versions = [] } = spec;
  checkPatternBudget(versions.map(({ schema }) => schema?.openAPIV3Schema ?? {}));
  validateGroup(group, errors);
  oneOf("spec.scope", spec.scope, SCOPES, errors);

  const parts = checkedParts(crd);
  versions.forEach(({ schema }, index) => {
    if (!schema?.openAPIV3Schema) errors.required(`spec.versions[${index}].schema.openAPIV3Schema`);
  });
  if (
    spec.preserveUnknownFields &&
    versions.some(({ schema }) => hasDefaults(schema?.openAPIV3Schema))
  ) {
    errors.invalid(
      "spec.preserveUnknownFields",
      true,
      "must be false in order to use defaults in the schema",
    );
  }

  zip(versions, parts).forEach(([version, versionParts], index) => {
    validateVersion(version, `spec.versions[${index}]`, errors);
    validateParts(versionParts, errors);
  });
  validateVersions(versions, spec.versions, errors);

  for (const name of ["plural", "singular", "kind", "listKind"] as const) {
    if (!names[name]) errors.required(`spec.names.${name}`);
  }
  validateNames(names, "spec.names", errors);
  validateParts(parts.at(-1)!, errors);

  const strategy = spec.conversion?.strategy ?? "None";
  if (strategy !== "None" && spec.preserveUnknownFields) {
    errors.invalid(
      "spec.conversion.strategy",
      strategy,
      "must be None if spec.preserveUnknownFields is true",
    );
  }
  validateConversion(spec.conversion, errors);

  validateStoredVersions(crd, errors);
  if (PROTECTED_GROUP.test(group)) {
    validateApproval(crd.metadata.annotations?.[APPROVAL_ANNOTATION], errors);
  }
  if (spec.preserveUnknownFields) {
    errors.invalid(
      "spec.preserveUnknownFields",
      true,
      "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead",
    );
  }
}

/**
 * Validates the name of a new CRD. The name rule also applies to generateName, even if the CRD has
 * an explicit name.
 */
export function validateNewCrd(
  { metadata, spec }: CustomResourceDefinition,
  errors: FieldErrors,
): void {
  const requested = `${spec?.names?.plural ?? ""}.${spec?.group ?? ""}`;
  const checked: string[] = [];
  for (const name of ["generateName", "name"] as const) {
    checked.push(`metadata.${name}`);
    const found = new FieldErrors();
    if (metadata[name] && metadata[name] !== requested) {
      found.invalid(`metadata.${name}`, metadata[name], WRONG_NAME);
    }
    errors.insert(found, ({ field }) => !checked.includes(field));
  }
}

/** Returns whether upstream finds an error after all errors about the spec itself. */
const isAfterSpec = ({ field, message }: FieldError): boolean =>
  field.startsWith("status.") ||
  field.includes(APPROVAL_ANNOTATION) ||
  (field === "spec.preserveUnknownFields" && message.includes("cannot set"));

/** The keywords that hold subschemas, including unsupported ones. */
const SUBSCHEMA_KEYS = [
  "items",
  "additionalItems",
  "additionalProperties",
  "not",
  "allOf",
  "anyOf",
  "oneOf",
];
const SUBSCHEMA_MAP_KEYS = ["properties", "patternProperties", "definitions", "dependencies"];

function hasDefaults(schema: unknown): boolean {
  if (Array.isArray(schema)) return schema.some(hasDefaults);
  if (!isObject(schema)) return false;
  return (
    schema["default"] !== undefined ||
    SUBSCHEMA_KEYS.some((key) => hasDefaults(schema[key])) ||
    SUBSCHEMA_MAP_KEYS.some((key) => Object.values(schema[key] ?? {}).some(hasDefaults))
  );
}

function validateGroup(group: string, errors: FieldErrors): void {
  if (group === "") return errors.required("spec.group");
  const problems = dns1123SubdomainErrors(group);
  if (problems.length > 0) {
    errors.invalid("spec.group", group, problems.join(","));
  } else if (!group.includes(".")) {
    errors.invalid("spec.group", group, "should be a domain with at least one dot");
  }
}

/**
 * Validates the approval annotation. Groups under k8s.io and kubernetes.io need an approval
 * annotation: a URL, or a string that starts with "unapproved" (KEP-1111).
 */
function validateApproval(value: string | undefined, errors: FieldErrors): void {
  const field = `metadata.annotations[${APPROVAL_ANNOTATION}]`;
  const see = "see https://github.com/kubernetes/enhancements/pull/1111";
  if (!value) {
    errors.required(
      field,
      `protected groups must have approval annotation "${APPROVAL_ANNOTATION}", ${see}`,
    );
  } else if (!value.startsWith("unapproved") && !(isRequestUri(value) && WITH_HOST.test(value))) {
    errors.invalid(
      field,
      value,
      `protected groups must have approval annotation "${APPROVAL_ANNOTATION}" with either a URL or a reason starting with "unapproved", ${see}`,
    );
  }
}

function validateVersion(version: Spec["versions"][number], at: string, errors: FieldErrors): void {
  const { name, deprecated, deprecationWarning: warning } = version;
  joined(`${at}.name`, name ?? "", dns1035LabelErrors(name ?? ""), errors);
  if (warning === undefined) return;
  const problem = (text: string) => errors.invalid(`${at}.deprecationWarning`, warning, text);
  if (!deprecated) return problem("can only be set for deprecated versions");
  if (byteLength(warning) > MAX_WARNING_BYTES) {
    problem(`must be <= ${MAX_WARNING_BYTES} characters long`);
  }
  if (warning === "") problem("must not be an empty string");
  const unprintable = /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.exec(warning);
  if (!unprintable) return;
  const index = byteLength(warning.slice(0, unprintable.index));
  problem(
    `must only contain printable UTF-8 characters; non-printable character found at index ${index}`,
  );
}

const PARTS = ["schema", "subresources", "additionalPrinterColumns", "selectableFields"] as const;

/** @param given the versions as the client sent them */
function validateVersions(
  versions: Spec["versions"],
  given: Spec["versions"] | undefined,
  errors: FieldErrors,
): void {
  // What all versions have in common belongs to the CRD itself in its internal form.
  const perVersion = PARTS.filter((name) =>
    given?.some((version) => !jsonEqual(version[name], given[0]?.[name])),
  );

  const badValue = given?.map(
    ({ name, served, storage, deprecated, deprecationWarning, ...parts }) => {
      const different = Object.fromEntries(perVersion.map((part) => [part, parts[part]]));
      const version = { name, served, storage, deprecated, deprecationWarning, ...different };
      return internalForm("apiextensions/v1.CustomResourceDefinitionVersion", version);
    },
  );

  if (new Set(versions.map(({ name }) => name)).size < versions.length) {
    errors.invalid("spec.versions", badValue, "must contain unique version names");
  }
  if (versions.filter(({ storage }) => storage).length !== 1) {
    errors.invalid(
      "spec.versions",
      badValue,
      "must have exactly one version marked as storage version",
    );
  }

  // Upstream still has the field of v1beta1 for the only version, and fills it with the first name.
  const first = versions[0]?.name;
  if (first) joined("spec.version", first, dns1035LabelErrors(first), errors);
}

export function validateCrdStatus(
  { status }: CustomResourceDefinition,
  _old: CustomResourceDefinition,
  errors: FieldErrors,
): void {
  if (status?.acceptedNames) validateNames(status.acceptedNames, "status.acceptedNames", errors);
}

function validateNames(names: Spec["names"], field: string, errors: FieldErrors): void {
  for (const name of ["plural", "singular"] as const) {
    if (names[name]) {
      joined(`${field}.${name}`, names[name], dns1035LabelErrors(names[name]), errors);
    }
  }
  for (const name of ["kind", "listKind"] as const) {
    const problems = names[name] ? dns1035LabelErrors(names[name].toLowerCase()) : [];
    if (problems.length > 0) {
      errors.invalid(
        `${field}.${name}`,
        names[name],
        `may have mixed case, but should otherwise match: ${problems.join(",")}`,
      );
    }
  }
  const labels = (list: "shortNames" | "categories") => {
    for (const [index, name] of (names[list] ?? []).entries()) {
      joined(`${field}.${list}[${index}]`, name, dns1035LabelErrors(name), errors);
    }
  };
  labels("shortNames");
  if (names.kind && names.kind === names.listKind) {
    errors.invalid(`${field}.listKind`, names.listKind, "kind and listKind may not be the same");
  }
  labels("categories");
}

function joined(
  field: string,
  value: string,
  problems: readonly string[],
  errors: FieldErrors,
): void {
  if (problems.length > 0) errors.invalid(field, value, problems.join(","));
}

/**
 * Validates a CRD's conversion settings. As in upstream, the messages use the field names of
 * v1beta1.
 */
function validateConversion(conversion: Spec["conversion"], errors: FieldErrors): void {
  const at = "spec.conversion";
  oneOf(`${at}.strategy`, conversion?.strategy, ["None", "Webhook"], errors);
  const { clientConfig, conversionReviewVersions = [] } = conversion?.webhook ?? {};
  if (conversion?.strategy === "Webhook") {
    if (!clientConfig) {
      errors.required(`${at}.webhookClientConfig`, "required when strategy is set to Webhook");
    } else {
      validateWebhookClient(clientConfig, `${at}.webhookClientConfig`, errors);
    }
    if (conversionReviewVersions.length === 0) {
      errors.required(`${at}.conversionReviewVersions`);
    } else {
      validateReviewVersions(conversionReviewVersions, `${at}.conversionReviewVersions`, errors);
    }
    return;
  }
  const problem = "should not be set when strategy is not set to Webhook";
  if (clientConfig) errors.forbidden(`${at}.webhookClientConfig`, problem);
  if (conversionReviewVersions.length > 0) {
    errors.forbidden(`${at}.conversionReviewVersions`, problem);
  }
}

export function validateCrdUpdate(
  crd: CustomResourceDefinition,
  old: CustomResourceDefinition,
  errors: FieldErrors,
): void {
  const found = new FieldErrors();
  validateChanges(crd.spec, old, found);
  errors.insert(found, isAfterSpec);
}

function validateChanges(spec: Spec, old: CustomResourceDefinition, errors: FieldErrors): void {
  const before = old.spec;
  // Names, scope and certificates may be anything until the CRD is established.
  if (isConditionTrue(old.status?.conditions, "Established")) {
    const bundle = getCaBundle(spec);
    const problem = bundleProblem(bundle);
    // An existing placeholder is tolerated, since another component is expected to replace it.
    if (problem && !bundleProblem(getCaBundle(before))) {
      errors.invalid(
        "spec.conversion.webhookClientConfig.caBundle",
        bundle,
        `unable to load root certificates: ${problem}`,
      );
    }
    immutable("spec.scope", spec.scope, before.scope, errors);
    immutable("spec.names.kind", spec.names?.kind, before.names?.kind, errors);
  }
  immutable("spec.group", spec.group, before.group, errors);
  immutable("spec.names.plural", spec.names?.plural, before.names?.plural, errors);
}

const getCaBundle = ({ conversion }: Spec): string | undefined =>
  conversion?.strategy === "Webhook" ? conversion.webhook?.clientConfig?.caBundle : undefined;

/**
 * Returns why a base64 CA bundle is unusable. One certificate block is enough, and its content
 * isn't checked.
 */
function bundleProblem(bundle: string | undefined): string | undefined {
  if (!bundle) return undefined;
  const text = atob(bundle);
  if (!text.includes("-----BEGIN ")) return "unable to parse bytes as PEM block";
  return text.includes("-----BEGIN CERTIFICATE-----")
    ? undefined
    : "no valid certificate authority data seen";
}

function validateStoredVersions(
  { spec, status }: CustomResourceDefinition,
  errors: FieldErrors,
): void {
  const { storedVersions = [] } = status ?? {};
  if (storedVersions.length === 0) {
    return errors.invalid(
      "status.storedVersions",
      undefined,
      "must have at least one stored version",
    );
  }

  // A name counts once, so a second version of the same name counts as missing.
  const left = new Set(storedVersions);
  for (const { name, storage } of spec.versions) {
    if (!left.delete(name) && storage) {
      errors.invalid(
        "status.storedVersions",
        storedVersions,
        `must have the storage version ${name}`,
      );
    }
  }

  const names = new Set(spec.versions.map(({ name }) => name));
  storedVersions.forEach((version, index) => {
    if (names.has(version)) return;
    const until = `until a storage migration ensures no data remains persisted in ${version} and removes ${version} from status.storedVersions`;
    const problem = `missing from spec.versions; ${version} was previously a storage version, and must remain in spec.versions ${until}`;
    errors.invalid(`status.storedVersions[${index}]`, version, problem);
  });
}
