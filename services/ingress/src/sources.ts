import type { Secret, Service } from "@flotilla/api";
import type { Protocol, Target } from "./routing/route.ts";
import type { Certificate } from "./routing/table.ts";

/** The objects to which Ingresses and routes refer, by "namespace/name". */
export interface Sources {
  service(key: string): Service | undefined;
  secret(key: string): Secret | undefined;
}

export const decodeSecret = (secret: Secret, key: string): string | undefined => {
  const value = secret.data?.[key];
  return value === undefined ? undefined : Buffer.from(value, "base64").toString("utf8");
};

/** The result of loading each Secret's certificate, so that it is only loaded once. */
const certificates = new WeakMap<Secret, Certificate | string>();

/** Returns the certificate in a kubernetes.io/tls Secret, or an error message. */
export function getCertificate(
  secret: Secret,
  check: (certificate: Certificate) => void,
): Certificate | string {
  const known = certificates.get(secret);
  if (known !== undefined) return known;
  const cert = decodeSecret(secret, "tls.crt");
  const key = decodeSecret(secret, "tls.key");
  let found: Certificate | string = "it has no tls.crt and tls.key";
  if (cert !== undefined && key !== undefined) {
    try {
      found = { cert, key };
      check(found);
    } catch (error) {
      found = `its certificate can't be used: ${(error as Error).message}`;
    }
  }
  certificates.set(secret, found);
  return found;
}

/** Protocols that a service's port names in `appProtocol` (KEP-3726). */
const APP_PROTOCOLS: Record<string, Protocol> = {
  "kubernetes.io/h2c": "h2c",
  https: "https",
  HTTPS: "https",
};

/** Returns the Service port with this number or name, or an error message. */
export function resolveTarget(
  sources: Sources,
  key: string,
  port: { name?: string; number?: number } | undefined,
  protocol: Protocol | undefined,
): Target | string {
  const service = sources.service(key);
  if (!service) return `service "${key}" does not exist`;
  const ports = service.spec?.ports ?? [];
  const found = ports.find((one) =>
    port?.name ? one.name === port.name : one.port === port?.number,
  );
  // A service of the type ExternalName needs no ports.
  if (!found && service.spec?.type === "ExternalName" && port?.number) {
    return { service: key, portName: "", port: port.number, protocol: protocol ?? "http" };
  }
  if (!found) return `service "${key}" has no port ${port?.name ?? port?.number}`;
  const desired = protocol ?? APP_PROTOCOLS[found.appProtocol ?? ""] ?? "http";
  return { service: key, portName: found.name ?? "", port: found.port, protocol: desired };
}
