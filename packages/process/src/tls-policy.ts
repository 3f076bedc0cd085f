// The TLS versions and cipher suites that a server offers, with the names of Go's crypto/tls.

import { FlagError, type FlagSpecs, type Flags } from "./flags.ts";

/** Options of `tls.createSecureContext`. What is undefined keeps Node.js's default. */
export interface TlsPolicy {
  minVersion?: "TLSv1.2" | "TLSv1.3";
  ciphers?: string;
}

/** The cipher suites of TLS 1.3. As in Go, they are always offered. */
const TLS_1_3_SUITES = [
  "TLS_AES_128_GCM_SHA256",
  "TLS_AES_256_GCM_SHA384",
  "TLS_CHACHA20_POLY1305_SHA256",
];

/** IANA's and OpenSSL's names of the parts of a suite of TLS 1.2. */
const KEY_EXCHANGES = { ECDHE_ECDSA: "ECDHE-ECDSA-", ECDHE_RSA: "ECDHE-RSA-", RSA: "" };
const CIPHERS = {
  AES_128_CBC_SHA: "AES128-SHA",
  AES_128_CBC_SHA256: "AES128-SHA256",
  AES_128_GCM_SHA256: "AES128-GCM-SHA256",
  AES_256_CBC_SHA: "AES256-SHA",
  AES_256_GCM_SHA384: "AES256-GCM-SHA384",
  CHACHA20_POLY1305: "CHACHA20-POLY1305",
  CHACHA20_POLY1305_SHA256: "CHACHA20-POLY1305",
};

const TLS_1_2_SUITES = new Map<string, string>(
  Object.entries(KEY_EXCHANGES).flatMap(([exchange, prefix]) =>
    Object.entries(CIPHERS)
      .filter(([cipher]) => exchange !== "RSA" || cipher.startsWith("AES"))
      .map(([cipher, suffix]) => [`TLS_${exchange}_WITH_${cipher}`, prefix + suffix] as const),
  ),
);

/** Returns upstream's message for the first unknown suite, or undefined. */
export function cipherSuitesProblem(suites: readonly string[]): string | undefined {
  const unknown = suites.find(
    (name) => !TLS_1_2_SUITES.has(name) && !TLS_1_3_SUITES.includes(name),
  );
  return unknown && `Cipher suite ${unknown} not supported or doesn't exist`;
}

/**
 * Returns the TLS options for a minimum version and a list of cipher suites.
 * @param suites IANA's names. If there are none, the default ones are offered
 */
export function createTlsPolicy(requires13: boolean, suites: readonly string[]): TlsPolicy {
  const names = suites.map((name) => TLS_1_2_SUITES.get(name)).filter((name) => name !== undefined);
  return {
    ...(requires13 ? { minVersion: "TLSv1.3" } : {}),
    ...(suites.length > 0 ? { ciphers: [...TLS_1_3_SUITES, ...names].join(":") } : {}),
  };
}

/** The flags of Kubernetes' components. */
export const TLS_POLICY_FLAGS = {
  "tls-min-version": {
    type: "string",
    oneOf: ["VersionTLS12", "VersionTLS13"],
    help: "Minimum TLS version supported; by default, TLS 1.2.",
  },
  "tls-cipher-suites": {
    type: "list",
    default: [],
    problem: cipherSuitesProblem,
    help: "Cipher suites of the server for TLS 1.2, such as TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256.",
  },
} as const satisfies FlagSpecs;

/**
 * Returns the TLS options that --tls-min-version and --tls-cipher-suites set.
 * @throws FlagError if the suites don't allow HTTP/2 (RFC 9113, section 9.2.2), as upstream
 */
export function readTlsPolicy(flags: Flags<typeof TLS_POLICY_FLAGS>): TlsPolicy {
  const suites = flags["tls-cipher-suites"];
  const requires13 = flags["tls-min-version"] === "VersionTLS13";
  const required = ["RSA", "ECDSA"].map((key) => `TLS_ECDHE_${key}_WITH_AES_128_GCM_SHA256`);
  if (suites.length > 0 && !requires13 && !required.some((name) => suites.includes(name))) {
    throw new FlagError(
      `http2: TLSConfig.CipherSuites is missing an HTTP/2-required AES_128_GCM_SHA256 cipher (need at least one of ${required.join(" or ")})`,
    );
  }
  return createTlsPolicy(requires13, suites);
}
