/** Checks for CertificateSigningRequests that need cryptography. The kind's own validation only looks at the PEM blocks. */
import { X509Certificate } from "node:crypto";
import type { CertificateSigningRequest, FieldErrors, ResourceDefinition, UpdateStrategy } from "@flotilla/api";
import { parseCsr } from "@flotilla/pki";

const CERTIFICATE_BLOCK = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/** Adds these checks to CertificateSigningRequests. Other kinds are returned unchanged. */
export function withCertificateChecks(definition: ResourceDefinition): ResourceDefinition {
  if (definition.group !== "certificates.k8s.io" || definition.kind !== "CertificateSigningRequest") return definition;
  const { strategy, subresources } = definition;
  return {
    ...definition,
    subresources: subresources.map((one) => ({ ...one, strategy: withCertificateCheck(one.strategy) })),
    strategy: {
      ...strategy,
      validateCreate(csr: CertificateSigningRequest, errors: FieldErrors) {
        strategy.validateCreate?.(csr, errors);
        if (errors.empty) checkRequest(csr.spec.request, errors);
      },
    },
  };
}

const withCertificateCheck = (strategy: UpdateStrategy | undefined): UpdateStrategy<CertificateSigningRequest> => ({
  ...strategy,
  validateUpdate(csr, old, errors, context) {
    strategy?.validateUpdate?.(csr, old, errors, context);
    const { certificate } = csr.status ?? {};
    if (errors.empty && certificate && certificate !== old.status?.certificate) checkCertificates(certificate, errors);
  },
});

const decoded = (base64: string): string => Buffer.from(base64, "base64").toString();

/** A request must be signed by its own key, which proves that its author has that key. */
function checkRequest(request: string, errors: FieldErrors): void {
  try {
    parseCsr(decoded(request));
  } catch (error) {
    const { message } = error as Error;
    // Other signers may know algorithms that ours doesn't.
    if (!message.endsWith("is not supported")) errors.invalid("spec.request", request, message);
  }
}

function checkCertificates(certificate: string, errors: FieldErrors): void {
  try {
    for (const block of decoded(certificate).match(CERTIFICATE_BLOCK) ?? []) new X509Certificate(block);
  } catch {
    errors.invalid("status.certificate", "<certificate data>", "x509: malformed certificate");
  }
}
