/**
 * Checks for CertificateSigningRequests that need cryptography. The kind's validation only checks
 * the PEM blocks.
 */
import type {
  CertificateSigningRequest,
  FieldErrors,
  ResourceDefinition,
  UpdateStrategy,
} from "@flotilla/api";

/**
 * The cryptographic functions that validation uses. They need node:crypto, so the API server in a
 * browser runs without them.
 */
export interface Cryptography {
  /**
   * Parses a certificate signing request.
   * @throws Error if the request is malformed or isn't signed by its own key
   */
  parseRequest(pem: string): unknown;
  /**
   * Parses a certificate.
   * @throws Error if the certificate is malformed
   */
  parseCertificate(pem: string): unknown;
  /** Returns why a certificate and a private key, both in DER, can't be used together. */
  keyPairProblem(certificate: Uint8Array, key: Uint8Array): string | undefined;
}

const CERTIFICATE_BLOCK = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/** Adds these checks to CertificateSigningRequests. Other kinds are returned unchanged. */
export function withCertificateChecks(
  definition: ResourceDefinition,
  cryptography: Cryptography,
): ResourceDefinition {
  if (
    definition.group !== "certificates.k8s.io" ||
    definition.kind !== "CertificateSigningRequest"
  ) {
    return definition;
  }
  const { strategy, subresources } = definition;
  return {
    ...definition,
    subresources: subresources.map((one) => ({
      ...one,
      strategy: withCertificateCheck(one.strategy, cryptography),
    })),
    strategy: {
      ...strategy,
      validateCreate(csr: CertificateSigningRequest, errors: FieldErrors) {
        strategy.validateCreate?.(csr, errors);
        if (errors.empty) checkRequest(csr.spec.request, cryptography, errors);
      },
    },
  };
}

const withCertificateCheck = (
  strategy: UpdateStrategy | undefined,
  cryptography: Cryptography,
): UpdateStrategy<CertificateSigningRequest> => ({
  ...strategy,
  validateUpdate(csr, old, errors, context) {
    strategy?.validateUpdate?.(csr, old, errors, context);
    const { certificate } = csr.status ?? {};
    if (errors.empty && certificate && certificate !== old.status?.certificate) {
      checkCertificates(certificate, cryptography, errors);
    }
  },
});

const decoded = (base64: string): string => Buffer.from(base64, "base64").toString();

/**
 * Validates a certificate signing request. A request must be signed by its own key, which proves
 * that its author has that key.
 */
function checkRequest(request: string, cryptography: Cryptography, errors: FieldErrors): void {
  try {
    cryptography.parseRequest(decoded(request));
  } catch (error) {
    const { message } = error as Error;
    // Other signers may know algorithms that ours doesn't.
    if (!message.endsWith("is not supported")) errors.invalid("spec.request", request, message);
  }
}

function checkCertificates(
  certificate: string,
  cryptography: Cryptography,
  errors: FieldErrors,
): void {
  try {
    for (const block of decoded(certificate).match(CERTIFICATE_BLOCK) ?? []) {
      cryptography.parseCertificate(block);
    }
  } catch {
    // Every error of the parser means that the certificate is malformed.
    errors.invalid("status.certificate", "<certificate data>", "x509: malformed certificate");
  }
}
