import type { FieldErrors } from "../../../field-error.ts";
import { byteLength, dns1123LabelErrors, dns1123SubdomainErrors } from "../../../names.ts";
import { parsePemBlocks } from "../../../validation/pem.ts";
import type { CertificateSigningRequest } from "../types.ts";

const MAX_LABEL_BYTES = 63;
const MAX_SUBDOMAIN_BYTES = 253;
/** The longest name of a signer has the form "<fqdn>/<namespace>.<name>". */
const MAX_SIGNER_BYTES = MAX_SUBDOMAIN_BYTES + 1 + MAX_LABEL_BYTES + 1 + MAX_SUBDOMAIN_BYTES;
/** Conditions that only approvers may add or change. */
export const DECISIONS = ["Approved", "Denied"];
const ALWAYS_TRUE = [...DECISIONS, "Failed"];

/**
 * Checks that the request is a PEM block with a PKCS#10 request (RFC 7468 §7). The signer validates
 * its content.
 * @param request base64-encoded PEM
 */
export function validateRequest(request: string | undefined, errors: FieldErrors): void {
  const [first] = parsePemBlocks(request ?? "");
  if (first?.label !== "CERTIFICATE REQUEST") {
    errors.invalid("spec.request", request, "PEM block type must be CERTIFICATE REQUEST");
  }
}

/** Validates the PEM blocks of an issued certificate. Returns the error, if any. */
function certificateProblem(certificate: string): string | undefined {
  const blocks = parsePemBlocks(certificate);
  for (const { label, headers, content } of blocks) {
    if (label !== "CERTIFICATE") {
      return `only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(label)}`;
    }
    if (headers) return "no PEM block headers are permitted";
    if (!content) return "found CERTIFICATE PEM block containing 0 certificates";
  }
  return blocks.length === 0 ? "must contain at least one CERTIFICATE PEM block" : undefined;
}

/** Validates the name of a signer, such as "example.com/signer-name". */
export function validateSignerName(name: string | undefined, errors: FieldErrors): void {
  const at = "spec.signerName";
  if (!name) return errors.required(at);
  const [domain, path, ...more] = name.split("/");
  if (domain === undefined || path === undefined || more.length > 0) {
    return errors.invalid(
      at,
      name,
      "must be a fully qualified domain and path of the form 'example.com/signer-name'",
    );
  }
  if (name === "kubernetes.io/legacy-unknown") {
    errors.invalid(at, name, "the legacy signerName is not allowed via this API version");
  }
  if (byteLength(domain) > MAX_SUBDOMAIN_BYTES) errors.tooLong(at, MAX_SUBDOMAIN_BYTES);
  validateLabels(at, domain, dns1123LabelErrors, errors);
  if (!domain.includes(".")) {
    errors.invalid(at, domain, "should be a domain with at least two segments separated by dots");
  }
  validateLabels(at, path, dns1123SubdomainErrors, errors);
  if (byteLength(name) > MAX_SIGNER_BYTES) errors.tooLong(at, MAX_SIGNER_BYTES);
}

/**
 * Reports only the first invalid label of a segment, because the next ones would repeat the same
 * message.
 */
function validateLabels(
  at: string,
  segment: string,
  check: (label: string) => string[],
  errors: FieldErrors,
): void {
  for (const label of segment.split(".")) {
    const wrong = check(label);
    for (const problem of wrong) {
      errors.invalid(at, segment, `validating label ${JSON.stringify(label)}: ${problem}`);
    }
    if (wrong.length > 0) return;
  }
}

type Condition = NonNullable<
  NonNullable<CertificateSigningRequest["status"]>["conditions"]
>[number];
const getConditions = ({ status }: CertificateSigningRequest): Condition[] =>
  status?.conditions ?? [];

export function validateConditions(csr: CertificateSigningRequest, errors: FieldErrors): void {
  const seen = new Set<string>();
  for (const [i, { type, status }] of getConditions(csr).entries()) {
    const at = `status.conditions[${i}]`;
    if (!type) errors.required(`${at}.type`);
    const supported = ALWAYS_TRUE.includes(type) ? ["True"] : ["False", "True", "Unknown"];
    if (!status) {
      errors.required(`${at}.status`);
    } else if (!supported.includes(status)) {
      errors.notSupported(`${at}.status`, status, supported);
    }
    if (DECISIONS.includes(type) && DECISIONS.some((other) => other !== type && seen.has(other))) {
      errors.invalid(
        "status.conditions",
        type,
        "Approved and Denied conditions are mutually exclusive",
      );
    }
    if (seen.has(type)) errors.duplicate(`${at}.type`, type);
    seen.add(type);
  }
}

/**
 * Checks that each client changes only its part of the status: approvers the conditions, and
 * signers the certificate (once).
 */
export function validateStatusChange(
  csr: CertificateSigningRequest,
  old: CertificateSigningRequest,
  may: "approve" | "sign",
  errors: FieldErrors,
): void {
  validateConditions(csr, errors);
  const before = old.status?.certificate ?? "";
  const after = csr.status?.certificate ?? "";
  const problem = after && after !== before ? certificateProblem(after) : undefined;
  if (problem) errors.invalid("status.certificate", "<certificate data>", problem);
  const of = (object: CertificateSigningRequest, type: string) =>
    getConditions(object).filter((each) => each.type === type);
  const forbid = (what: string, type: string) =>
    errors.forbidden(
      "status.conditions",
      `updates may not ${what} a condition of type ${JSON.stringify(type)}`,
    );
  for (const type of ALWAYS_TRUE) {
    if (of(csr, type).length < of(old, type).length) forbid("remove", type);
  }
  for (const type of may === "approve" ? [] : DECISIONS) {
    if (of(csr, type).length > of(old, type).length) forbid("add", type);
  }
  if (before && after !== before) {
    errors.forbidden("status.certificate", "updates may not modify existing certificate content");
  }
}
