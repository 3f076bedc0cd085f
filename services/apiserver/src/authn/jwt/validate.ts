import { X509Certificate } from "node:crypto";
import { FieldErrors } from "@flotilla/api";
import { validateDomainPath } from "@flotilla/api/validation/common.ts";
import { readsField } from "@flotilla/cel";
import { type Compiled, compileForClaims, compileForUser } from "@flotilla/kube-cel";
import type {
  AuthenticationDocument,
  ClaimOrExpression,
  JwtDocument,
  PrefixedClaimOrExpression,
} from "./document.ts";

/**
 * Validates an AuthenticationConfiguration.
 * @param ownIssuers the issuers of service account tokens, whose tokens only this server may accept
 */
export function validateAuthentication(
  { jwt = [], anonymous }: AuthenticationDocument,
  ownIssuers: readonly string[],
): FieldErrors {
  const errors = new FieldErrors();
  const unique = uniqueness(errors);
  for (const [i, one] of jwt.entries()) {
    const { url, discoveryURL } = one.issuer;
    validateIssuer(one.issuer, `jwt[${i}].issuer`, ownIssuers, errors);
    unique("issuer", `jwt[${i}].issuer.url`, url);
    if (discoveryURL) unique("discovery", `jwt[${i}].issuer.discoveryURL`, discoveryURL);
    validateRules(one, `jwt[${i}]`, errors);
    validateMappings(one, `jwt[${i}].claimMappings`, errors);
  }
  const { enabled, conditions = [] } = anonymous ?? {};
  if (!enabled && conditions.length > 0) {
    errors.invalid(
      "anonymous.conditions",
      conditions,
      "enabled should be set to true when conditions are defined",
    );
  }
  return errors;
}

function validateIssuer(
  issuer: JwtDocument["issuer"],
  field: string,
  ownIssuers: readonly string[],
  errors: FieldErrors,
): void {
  const { url, discoveryURL, certificateAuthority, audiences, audienceMatchPolicy = "" } = issuer;

  if (url === "") {
    errors.required(`${field}.url`);
  } else {
    validateUrl(url, `${field}.url`, errors);
  }
  if (ownIssuers.includes(url)) {
    errors.invalid(
      `${field}.url`,
      url,
      `URL must not overlap with disallowed issuers: [${ownIssuers.join(" ")}]`,
    );
  }

  if (discoveryURL) {
    if (url.replace(/\/+$/, "") === discoveryURL.replace(/\/+$/, "")) {
      errors.invalid(
        `${field}.discoveryURL`,
        discoveryURL,
        "discoveryURL must be different from URL",
      );
    }
    validateUrl(discoveryURL, `${field}.discoveryURL`, errors);
  }

  if (audiences.length === 0) {
    errors.required(`${field}.audiences`, `at least one ${field}.audiences is required`);
  }
  const unique = uniqueness(errors);
  for (const [i, audience] of audiences.entries()) {
    if (audience === "") errors.required(`${field}.audiences[${i}]`);
    unique("audience", `${field}.audiences[${i}]`, audience);
  }

  const many = audiences.length > 1;
  if (audienceMatchPolicy !== "MatchAny" && (many || audienceMatchPolicy !== "")) {
    errors.invalid(
      `${field}.audienceMatchPolicy`,
      audienceMatchPolicy,
      `audienceMatchPolicy must be ${many ? "MatchAny for multiple audiences" : "empty or MatchAny for single audience"}`,
    );
  }

  if (certificateAuthority && !isCertificate(certificateAuthority)) {
    errors.invalid(
      `${field}.certificateAuthority`,
      "<omitted>",
      "data does not contain any valid RSA or ECDSA certificates",
    );
  }
}

function validateUrl(text: string, field: string, errors: FieldErrors): void {
  const url = URL.parse(text);
  if (!url) return errors.invalid(field, text, "not a URL");
  if (url.protocol !== "https:") errors.invalid(field, text, "URL scheme must be https");
  if (url.username || url.password) {
    errors.invalid(field, text, "URL must not contain a username or password");
  }
  if (url.search) errors.invalid(field, text, "URL must not contain a query");
  if (url.hash) errors.invalid(field, text, "URL must not contain a fragment");
}

function isCertificate(pem: string): boolean {
  try {
    return new X509Certificate(pem).subject !== undefined;
  } catch {
    // OpenSSL has many error codes for input that is not a certificate.
    return false;
  }
}

function validateRules(
  { claimValidationRules = [], userValidationRules = [] }: JwtDocument,
  field: string,
  errors: FieldErrors,
): void {
  const unique = uniqueness(errors);
  for (const [i, { claim, requiredValue, expression, message }] of claimValidationRules.entries()) {
    const at = `${field}.claimValidationRules[${i}]`;
    if (claim && expression) {
      errors.invalid(at, claim, "claim and expression can't both be set");
    } else if (claim) {
      if (message) {
        errors.invalid(`${at}.message`, message, "may not be specified when claim is set");
      }
      unique("claim", `${at}.claim`, claim);
    } else if (expression) {
      if (requiredValue) {
        errors.invalid(
          `${at}.requiredValue`,
          requiredValue,
          "may not be specified when expression is set",
        );
      }
      unique("claim expression", `${at}.expression`, expression);
      validateExpression(compileForClaims(expression, ["bool"]), `${at}.expression`, errors);
    } else {
      errors.required(at, "claim or expression is required");
    }
  }

  for (const [i, { expression }] of userValidationRules.entries()) {
    const at = `${field}.userValidationRules[${i}].expression`;
    if (expression === "") {
      errors.required(at);
    } else {
      validateExpression(compileForUser(expression), at, errors);
    }
    unique("user expression", at, expression);
  }
}

function validateMappings(
  { claimMappings, claimValidationRules = [] }: JwtDocument,
  field: string,
  errors: FieldErrors,
): void {
  const { username, groups = {}, uid = {}, extra = [] } = claimMappings;

  if (!username.claim && !username.expression) {
    errors.required(`${field}.username`, "claim or expression is required");
  }
  for (const [name, mapping] of Object.entries({ username, groups })) {
    validatePrefixed(mapping, `${field}.${name}`, errors);
  }
  validateSource(uid, `${field}.uid`, errors);

  const unique = uniqueness(errors);
  for (const [i, { key, valueExpression }] of extra.entries()) {
    const at = `${field}.extra[${i}]`;
    validateDomainPath(key, `${at}.key`, errors);
    if (key !== key.toLowerCase()) errors.invalid(`${at}.key`, key, "must be lowercase");
    if (/^([^/]*\.)?(kubernetes|k8s)\.io\//.test(key)) {
      errors.invalid(
        `${at}.key`,
        key,
        "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use",
      );
    }
    unique("key", `${at}.key`, key);
    if (valueExpression === "") {
      errors.required(`${at}.valueExpression`);
    } else {
      validateExpression(compileForClaims(valueExpression), `${at}.valueExpression`, errors);
    }
  }

  // Expressions with errors can't be examined.
  if (
    !errors.empty ||
    !username.expression ||
    !readsField(username.expression, "claims", "email")
  ) {
    return;
  }

  // Many issuers let users enter any email address. An unverified one must not be usable to assume
  // another user's name.
  const checks = [
    username.expression,
    ...extra.map((one) => one.valueExpression),
    ...claimValidationRules.map((one) => one.expression),
  ];
  if (
    !checks.some((expression) => expression && readsField(expression, "claims", "email_verified"))
  ) {
    errors.invalid(
      `${field}.username.expression`,
      username.expression,
      "claims.email_verified must be used in claimMappings.username.expression or claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used in claimMappings.username.expression",
    );
  }
}

function validatePrefixed(
  mapping: PrefixedClaimOrExpression,
  field: string,
  errors: FieldErrors,
): void {
  const { claim, expression, prefix } = mapping;
  validateSource(mapping, field, errors);
  if (expression && !claim && prefix !== undefined) {
    errors.invalid(`${field}.prefix`, prefix, "may not be specified when expression is set");
  }
  if (claim && !expression && prefix === undefined) {
    errors.required(
      `${field}.prefix`,
      "prefix is required when claim is set. It can be set to an empty string to disable prefixing",
    );
  }
}

function validateSource(
  { claim, expression }: ClaimOrExpression,
  field: string,
  errors: FieldErrors,
): void {
  if (claim && expression) {
    errors.invalid(field, "", "claim and expression can't both be set");
  } else if (expression) {
    validateExpression(compileForClaims(expression), `${field}.expression`, errors);
  }
}

function validateExpression(compiled: Compiled, field: string, errors: FieldErrors): void {
  if ("error" in compiled) errors.invalid(field, compiled.expression, compiled.error);
}

/** Returns a function that reports values that occur more than once in a group. */
function uniqueness(errors: FieldErrors) {
  const seen = new Set<string>();
  return (group: string, field: string, value: string) => {
    const key = `${group}\n${value}`;
    if (seen.has(key)) errors.duplicate(field, value);
    seen.add(key);
  };
}
