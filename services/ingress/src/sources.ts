import type { Secret, Service } from "@flotilla/api";
import type { Protocol, Target } from "./routing/route.ts";
import type { Certificate } from "./routing/table.ts";

/** The objects to which Ingresses and routes refer, by "namespace/name". */
export interface Sources {
  service(key: string): Service | undefined;
  secret(key: string): Secret | undefined;
}

/**
 * Thrown when a Secret or Service that an Ingress, Gateway or route refers to is missing or
 * unusable.
 */
export class SourceError extends Error {}

export const decodeSecret = (secret: Secret, key: string): string | undefined => {
  const value = secret.data?.[key];
  return value === undefined ? undefined : Buffer.from(value, "base64").toString("utf8");
};

/** The result of loading each Secret's certificate, so that it is only loaded once. */
const certificates = new WeakMap<Secret, Certificate | SourceError>();

/**
 * Returns the certificate in a kubernetes.io/tls Secret.
 * @throws SourceError if the Secret doesn't exist or has no usable certificate
 */
export function getCertificate(
  secret: Secret | undefined,
  check: (certificate: Certificate) => void,
): Certificate {
  if (!secret) throw new SourceError("it does not exist");
  const found = certificates.get(secret) ?? loadCertificate(secret, check);
  certificates.set(secret, found);
  if (found instanceof SourceError) throw found;
  return found;
}

/** Loads a Secret's certificate. An error is returned, so that it can be cached too. */
function loadCertificate(
  secret: Secret,
  check: (certificate: Certificate) => void,
): Certificate | SourceError {
  const cert = decodeSecret(secret, "tls.crt");
  const key = decodeSecret(secret, "tls.key");
  if (cert === undefined || key === undefined) {
    return new SourceError("it has no tls.crt and tls.key");
  }
  const certificate = { cert, key };
  try {
    check(certificate);
    return certificate;
  } catch (cause) {
    return new SourceError(`its certificate can't be used: ${(cause as Error).message}`, { cause });
  }
}

/** Protocols that a service's port names in `appProtocol` (KEP-3726). */
const APP_PROTOCOLS: Record<string, Protocol> = {
  "kubernetes.io/h2c": "h2c",
  https: "https",
  HTTPS: "https",
};

/**
 * Returns the Service port with this number or name.
 * @throws SourceError if the Service or the port doesn't exist
 */
export function resolveTarget(
  sources: Sources,
  key: string,
  port: { name?: string; number?: number } | undefined,
  protocol: Protocol | undefined,
): Target {
  const service = sources.service(key);
  if (!service) throw new SourceError(`service "${key}" does not exist`);
  const ports = service.spec?.ports ?? [];
  const found = ports.find((one) =>
    port?.name ? one.name === port.name : one.port === port?.number,
  );
  // A service of the type ExternalName needs no ports.
  if (!found && service.spec?.type === "ExternalName" && port?.number) {
    return { service: key, portName: "", port: port.number, protocol: protocol ?? "http" };
  }
  if (!found) throw new SourceError(`service "${key}" has no port ${port?.name ?? port?.number}`);
  const desired = protocol ?? APP_PROTOCOLS[found.appProtocol ?? ""] ?? "http";
  return { service: key, portName: found.name ?? "", port: found.port, protocol: desired };
}
