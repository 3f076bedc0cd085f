/** Validates FlowSchemas (upstream: pkg/apis/flowcontrol/validation, ValidateFlowSchema). */
import type { FieldErrors } from "../../../field-error.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { dns1123LabelErrors, dns1123SubdomainErrors } from "../../../names.ts";
import { validateConditions } from "../conditions.ts";
import { MANDATORY_SCHEMAS } from "../mandatory.ts";
import type { FlowSchema } from "../types.ts";

type Rule = NonNullable<NonNullable<FlowSchema["spec"]>["rules"]>[number];

const MAX_PRECEDENCE = 10_000;
const VERBS = [
  "create",
  "delete",
  "deletecollection",
  "get",
  "list",
  "patch",
  "proxy",
  "update",
  "watch",
];
const KINDS = { Group: "group", ServiceAccount: "serviceAccount", User: "user" } as const;
const MEMBERS = ["serviceAccount", "user", "group"] as const;

export function validateFlowSchema(
  { metadata, spec, status }: FlowSchema,
  errors: FieldErrors,
): void {
  const precedence = spec?.matchingPrecedence ?? 0;
  if (precedence <= 0) {
    errors.invalid("spec.matchingPrecedence", precedence, "must be a positive value");
  }
  if (precedence > MAX_PRECEDENCE) {
    errors.invalid(
      "spec.matchingPrecedence",
      precedence,
      `must not be greater than ${MAX_PRECEDENCE}`,
    );
  }
  if (precedence === 1 && metadata.name !== "exempt") {
    errors.invalid(
      "spec.matchingPrecedence",
      precedence,
      "only the schema named 'exempt' may have matchingPrecedence 1",
    );
  }

  const method = spec?.distinguisherMethod?.type;
  if (spec?.distinguisherMethod && method !== "ByUser" && method !== "ByNamespace") {
    errors.notSupported("spec.distinguisherMethod.type", { Type: method ?? "" }, [
      "ByNamespace",
      "ByUser",
    ]);
  }

  const level = spec?.priorityLevelConfiguration?.name;
  if (!level) {
    errors.required("spec.priorityLevelConfiguration.name", "must reference a priority level");
  } else {
    errors.invalidEach(
      "spec.priorityLevelConfiguration.name",
      level,
      dns1123SubdomainErrors(level),
    );
  }

  (spec?.rules ?? []).forEach((rule, index) => {
    validateRule(rule, `spec.rules[${index}]`, errors);
  });

  const fixed = MANDATORY_SCHEMAS.find((one) => one.metadata.name === metadata.name);
  if (fixed && !jsonEqual(spec, fixed.spec)) {
    errors.invalid("spec", spec, `spec of '${metadata.name}' must equal the fixed value`);
  }

  validateConditions(status?.conditions ?? [], errors);
}

function validateRule(rule: Rule, field: string, errors: FieldErrors): void {
  const { subjects = [], resourceRules = [], nonResourceRules = [] } = rule;
  if (subjects.length === 0) {
    errors.required(`${field}.subjects`, "subjects must contain at least one value");
  }

  for (const [index, subject] of subjects.entries()) {
    const at = `${field}.subjects[${index}]`;
    const member = KINDS[subject.kind as keyof typeof KINDS];
    if (!member) {
      errors.notSupported(`${at}.kind`, subject.kind ?? "", Object.keys(KINDS));
    } else {
      validateSubject(subject, member, `${at}.${member}`, errors);
    }

    for (const other of member ? MEMBERS : []) {
      if (other === member || !subject[other]) continue;
      errors.forbidden(
        `${at}.${other}`,
        `${other} is forbidden when subject kind is not '${toKindName(other)}'`,
      );
    }
  }

  if (resourceRules.length === 0 && nonResourceRules.length === 0) {
    errors.required(
      field,
      "at least one of resourceRules and nonResourceRules has to be non-empty",
    );
  }

  resourceRules.forEach((each, index) => {
    const at = `${field}.resourceRules[${index}]`;
    validateVerbs(each.verbs, `${at}.verbs`, errors);
    validateNames(
      each.apiGroups,
      `${at}.apiGroups`,
      "resource rules must supply at least one api group",
      "api groups",
      errors,
    );
    validateNames(
      each.resources,
      `${at}.resources`,
      "resource rules must supply at least one resource",
      "resources",
      errors,
    );
    validateNamespaces(each, `${at}.namespaces`, errors);
  });

  nonResourceRules.forEach((each, index) => {
    const at = `${field}.nonResourceRules[${index}]`;
    validateVerbs(each.verbs, `${at}.verbs`, errors);

    const urls = each.nonResourceURLs ?? [];
    validateNames(
      urls,
      `${at}.nonResourceURLs`,
      "nonResourceURLs must contain at least one value",
      "non-resource URLs",
      errors,
    );
    for (const [i, url] of urls.includes("*") ? [] : urls.entries()) {
      const problem = urlProblem(url);
      if (problem) errors.invalid(`${at}.nonResourceURLs[${i}]`, url, problem);
    }
  });
}

type Subject = NonNullable<Rule["subjects"]>[number];

function validateSubject(
  subject: Subject,
  member: (typeof KINDS)[keyof typeof KINDS],
  field: string,
  errors: FieldErrors,
): void {
  const named = subject[member] as { name?: string; namespace?: string } | undefined;
  if (!named) {
    return errors.required(field, `${member} is required when subject kind is '${subject.kind}'`);
  }
  const { name, namespace } = named;
  if (!name) errors.required(`${field}.name`);
  if (member !== "serviceAccount") return;
  if (name && name !== "*") errors.invalidEach(`${field}.name`, name, dns1123SubdomainErrors(name));
  if (!namespace) {
    errors.required(`${field}.namespace`, "must specify namespace for service account");
  } else {
    errors.invalidEach(`${field}.namespace`, namespace, dns1123LabelErrors(namespace));
  }
}

/**
 * Validates a required list of names. "*" means every name, so it must be the only one in its list.
 */
function validateNames(
  names: readonly string[] = [],
  field: string,
  missing: string,
  others: string,
  errors: FieldErrors,
): void {
  if (names.length === 0) {
    errors.required(field, missing);
  } else if (names.length > 1 && names.includes("*")) {
    errors.invalid(field, names, `if '*' is present, must not specify other ${others}`);
  }
}

function validateNamespaces(
  { namespaces = [], clusterScope }: { namespaces?: string[]; clusterScope?: boolean },
  field: string,
  errors: FieldErrors,
): void {
  if (namespaces.length === 0 && clusterScope) return;
  const missing = "resource rules that are not cluster scoped must supply at least one namespace";
  validateNames(namespaces, field, missing, "namespaces", errors);
  for (const [index, namespace] of namespaces.includes("*") ? [] : namespaces.entries()) {
    const details = dns1123LabelErrors(namespace).map(
      (detail) => `each member of this list must be '*' or a DNS-1123 label; ${detail}`,
    );
    errors.invalidEach(`${field}[${index}]`, namespace, details);
  }
}

function urlProblem(url: string): string | undefined {
  if (url === "") return "must not be empty";
  if (url === "/") return undefined;
  if (!url.startsWith("/")) return "must start with slash";
  if (url.includes(" ")) return "must not contain white-space";
  if (url.includes("//")) return "must not contain double slash";
  return /^[^*]*(\/\*)?$/.test(url) ? undefined : "wildcard can only do suffix matching";
}

/** Returns the kind of subject after which a field is named. This is the inverse of KINDS. */
const toKindName = (member: string): string => member.charAt(0).toUpperCase() + member.slice(1);

function validateVerbs(verbs: readonly string[] = [], field: string, errors: FieldErrors): void {
  validateNames(verbs, field, "verbs must contain at least one value", "verbs", errors);
  if (!verbs.includes("*") && verbs.some((verb) => !VERBS.includes(verb))) {
    errors.notSupported(field, verbs, VERBS);
  }
}
