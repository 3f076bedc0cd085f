import { isIP } from "node:net";
import {
  getIpFamily,
  KUBERNETES_MAJOR,
  KUBERNETES_MINOR,
  KUBERNETES_VERSION,
  parseCidr,
  parseDuration,
  rangesOverlap,
} from "@flotilla/base";
import { type BootstrapToken, parseBootstrapToken } from "@flotilla/pki";
import { InvalidArgumentError } from "commander";
import { PATTERN } from "./tokens.ts";

/**
 * Parses a bootstrap token.
 * @throws Error with kubeadm's message
 */
export function parseToken(text: string): BootstrapToken {
  const token = parseBootstrapToken(text);
  if (!token) {
    throw new InvalidArgumentError(
      `the bootstrap token ${JSON.stringify(text)} was not of the form ${JSON.stringify(PATTERN)}`,
    );
  }
  return token;
}

export function parseDurationFlag(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs === undefined || durationMs < 0) {
    throw new InvalidArgumentError("Use a duration such as 24h0m0s or 30m.");
  }
  return durationMs;
}

/** The smallest CIDRs: 254 Services, and a /24 for each of two nodes. */
const MAX_PREFIX = { service: 24, pod: 23 };

export const cidrParser =
  (kind: keyof typeof MAX_PREFIX) =>
  (text: string): string => {
    const cidr = parseCidr(text);
    if (!cidr) throw new InvalidArgumentError("Use a CIDR such as 10.244.0.0/16.");
    if (getIpFamily(text) === "IPv6") {
      throw new InvalidArgumentError("Multi-host clusters only support IPv4.");
    }
    if (cidr.prefix > MAX_PREFIX[kind]) {
      throw new InvalidArgumentError(`Use /${MAX_PREFIX[kind]} or a larger range.`);
    }
    return text;
  };

/**
 * Checks the pod and Service CIDRs against each other.
 * @throws Error if the pod and Service CIDRs overlap
 */
export function checkCidrs(podSubnet: string, serviceSubnet: string): void {
  if (rangesOverlap(parseCidr(podSubnet)!, parseCidr(serviceSubnet)!)) {
    throw new Error(`--pod-network-cidr ${podSubnet} and --service-cidr ${serviceSubnet} overlap`);
  }
}

/** Accepts this program's version, and the labels that stand for it. */
export function parseKubernetesVersion(text: string): string {
  const labels = [
    "stable",
    `stable-${KUBERNETES_MAJOR}`,
    `stable-${KUBERNETES_MAJOR}.${KUBERNETES_MINOR}`,
  ];
  if (labels.includes(text) || text.replace(/^v?/, "v") === KUBERNETES_VERSION) return text;
  throw new InvalidArgumentError(`Only ${KUBERNETES_VERSION} is available.`);
}

export function parseAddress(text: string): string {
  if (isIP(text) !== 4) throw new InvalidArgumentError("Use an IPv4 address of this host.");
  return text;
}

export function parseNodeName(text: string): string {
  if (!/^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/.test(text)) {
    throw new InvalidArgumentError(
      'Use lower-case letters, digits, "-" and ".", beginning and ending with a letter or digit.',
    );
  }
  return text;
}

/** Parses host:port. The port is optional. */
export function parseEndpoint(text: string): string {
  const [, host, port = "6443"] = /^([^:\s]+)(?::(\d+))?$/.exec(text) ?? [];
  if (host === undefined || Number(port) > 65535) {
    throw new InvalidArgumentError("Use host:port, such as 192.168.0.10:6443.");
  }
  return `${host}:${port}`;
}

/** Parses `--control-plane-endpoint`. */
export function parseControlPlaneEndpoint(text: string): string {
  const endpoint = parseEndpoint(text);
  if (!endpoint.endsWith(":6443")) throw new InvalidArgumentError("Only port 6443 is supported.");
  return endpoint;
}

export function parseCertificateKey(text: string): string {
  if (!/^[0-9a-f]{64}$/i.test(text)) {
    throw new InvalidArgumentError(
      "Use the 64 hexadecimal digits that --upload-certs has printed.",
    );
  }
  return text;
}

export const parseList = (text: string, before: readonly string[] = []): string[] => [
  ...before,
  ...text.split(",").filter((part) => part !== ""),
];

const USAGES = ["signing", "authentication"];

export function parseUsages(text: string, before?: readonly string[]): string[] {
  const usages = parseList(text, before);
  const invalid = usages.find((usage) => !USAGES.includes(usage));
  if (invalid !== undefined) {
    throw new InvalidArgumentError(
      `invalid bootstrap token usage string: ${invalid}, valid usage options: ${USAGES.join(", ")}`,
    );
  }
  return usages;
}
