import { X509Certificate } from "node:crypto";
import { errorMessage, table } from "@flotilla/base";
import { CA_NAMES, type CaName, CERTIFICATES, caFile } from "./certificates.ts";
import type { CertificateFiles } from "./files.ts";

const UNITS_SECONDS = { y: 365 * 86_400, d: 86_400, h: 3600, m: 60, s: 1 };

/**
 * Formats a duration in its largest unit (upstream: apimachinery's duration.ShortHumanDuration).
 */
function residualTime(durationMs: number): string {
  if (durationMs < 0) return "<invalid>";
  const seconds = durationMs / 1000;
  const [unit, sizeSeconds] = Object.entries(UNITS_SECONDS).find(([, each]) => seconds >= each) ?? [
    "s",
    1,
  ];
  return `${Math.floor(seconds / sizeSeconds)}${unit}`;
}

/** Formats a time as "Jan 02, 2027 15:04 UTC". */
function expiryText(date: Date): string {
  const [, day, month, year, time = ""] = date.toUTCString().split(" ");
  return `${month} ${day}, ${year} ${time.slice(0, 5)} UTC`;
}

/**
 * Returns when a certificate expires, in Unix milliseconds.
 * @throws Error if the certificate is malformed
 */
export function parseExpiryMs(name: string, pem: string): number {
  try {
    return Date.parse(new X509Certificate(pem).validTo);
  } catch (error) {
    throw new Error(`failed to load the certificate ${name}: ${errorMessage(error)}`, {
      cause: error,
    });
  }
}

/**
 * Returns the two tables of `kubeadm certs check-expiration`.
 * @throws Error if a certificate is malformed
 */
export function formatExpiration(
  files: CertificateFiles,
  nowMs: number,
  certificates = CERTIFICATES,
  cas = CA_NAMES,
): string {
  const external = (ca: CaName) => (files.readFile(caFile(ca, "key")) === undefined ? "yes" : "no");

  const row = (name: string, pem: string | undefined, ...more: string[]) => {
    if (pem === undefined) return [`!MISSING! ${name}`];
    const expiryMs = parseExpiryMs(name, pem);
    return [name, expiryText(new Date(expiryMs)), residualTime(expiryMs - nowMs), ...more];
  };

  const certificateTable = table([
    ["CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "CERTIFICATE AUTHORITY", "EXTERNALLY MANAGED"],
    ...certificates.map(({ name, ca, read }) => row(name, read(files), ca, external(ca))),
  ]);
  const caTable = table([
    ["CERTIFICATE AUTHORITY", "EXPIRES", "RESIDUAL TIME", "EXTERNALLY MANAGED"],
    ...cas.map((ca) => row(ca, files.readFile(caFile(ca, "crt")), external(ca))),
  ]);
  return `${certificateTable}\n${caTable}`;
}
