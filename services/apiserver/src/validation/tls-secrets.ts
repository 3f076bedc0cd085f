/**
 * Warns about a TLS Secret whose certificate and key don't match, with the messages of Go's TLS
 * library, as upstream.
 */

import { parsePemBlocks, type ResourceDefinition, type Secret } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import type { Cryptography } from "./certificate-checks.ts";

type Block = ReturnType<typeof parsePemBlocks>[number];

/** Adds this warning to Secrets. Other kinds are returned unchanged. */
export function withKeyPairWarning(
  definition: ResourceDefinition,
  cryptography: Cryptography | undefined,
): ResourceDefinition {
  if (definition.group !== "" || definition.resource !== "secrets") return definition;
  const { strategy } = definition;
  const warnings = (secret: Secret, old?: Secret) => {
    const problem =
      secret.type === "kubernetes.io/tls" ? findKeyPairProblem(secret, cryptography) : undefined;
    return [
      ...(strategy.warnings?.(secret, old) ?? []),
      ...(problem === undefined ? [] : [problem]),
    ];
  };
  return { ...definition, strategy: { ...strategy, warnings } };
}

const isCertificate = ({ label }: Block): boolean => label === "CERTIFICATE";
const isKey = ({ label = "" }: Block): boolean => /(^| )PRIVATE KEY$/.test(label);
const decodeDer = ({ content = "" }: Block): Buffer => Buffer.from(content, "base64");

function findKeyPairProblem(
  { data = {} }: Secret,
  cryptography: Cryptography | undefined,
): string | undefined {
  const certificates = parsePemBlocks(data["tls.crt"] ?? "");
  const certificate = certificates.find(isCertificate);
  if (!certificate) return missingCertificate(certificates);
  const keys = parsePemBlocks(data["tls.key"] ?? "");
  const key = keys.find(isKey);
  if (!key) return missingKey(keys);
  return cryptography?.keyPairProblem(decodeDer(certificate), decodeDer(key));
}

function missingCertificate(blocks: readonly Block[]): string {
  if (blocks.length === 0) return "tls: failed to find any PEM data in certificate input";
  if (hasLength(blocks, 1) && isKey(blocks[0])) {
    return "tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched";
  }
  return `tls: failed to find "CERTIFICATE" PEM block in certificate input ${skipped(blocks)}`;
}

function missingKey(blocks: readonly Block[]): string {
  if (blocks.length === 0) return "tls: failed to find any PEM data in key input";
  if (hasLength(blocks, 1) && isCertificate(blocks[0])) {
    return "tls: found a certificate rather than a key in the PEM for the private key";
  }
  return `tls: failed to find PEM block with type ending in "PRIVATE KEY" in key input ${skipped(blocks)}`;
}

const skipped = (blocks: readonly Block[]): string =>
  `after skipping PEM blocks of the following types: [${blocks.map(({ label }) => label).join(" ")}]`;
