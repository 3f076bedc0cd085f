/** The settings of an isolated cluster, whose nodes and pods reach nothing outside of it. */
import {
  formatCidr,
  getIpFamily,
  type IpRange,
  mustParseCidr,
  parseCidr,
  parseIp,
  rangesOverlap,
} from "@flotilla/base";
import { getFamilies, getHostAddress, HOST_NAME, listAllRanges, type Network } from "./network.ts";
import { DNS_DOMAIN, type Isolation, SpecError } from "./spec.ts";

/** A destination that an isolated cluster may reach. Without a port, all protocols are allowed. */
export type EgressRule =
  | { kind: "name"; name: string; port: number | undefined }
  | { kind: "cidr"; cidr: string; port: number | undefined };

const MAX_RULES = 256;
const MAX_NAME_LENGTH = 253;
const LABEL = /^[a-z0-9_]([-a-z0-9_]{0,61}[a-z0-9_])?$/;
const LOOPBACK = ["127.0.0.0/8", "::1/128"];

/**
 * Returns whether a lowercase text is a DNS name without a final dot. Underscores are allowed, as
 * in the names of SRV records and of Compose services. A mistyped IPv4 address is no name.
 */
export const isHostName = (name: string): boolean =>
  name.length <= MAX_NAME_LENGTH &&
  name.split(".").every((label) => LABEL.test(label)) &&
  !/(^|\.)\d+$/.test(name);

/**
 * Parses a value of `--allow-egress`: a host name, an IP address or a CIDR, with an optional port.
 * With a port, IPv6 needs brackets: "[2001:db8::/32]:443".
 * @throws SpecError
 */
export function parseEgressRule(text: string): EgressRule {
  const match = /^\[(.*)\](?::(\d+))?$/.exec(text) ?? /^([^:]*):(\d+)$/.exec(text);
  const host = match?.[1] ?? text;
  const port = match?.[2] === undefined ? undefined : Number(match[2]);
  if (port !== undefined && (port < 1 || port > 65535)) {
    throw invalidRule(text, "use a port from 1 to 65535");
  }

  const name = host.toLowerCase().replace(/\.$/, "");
  const address = parseIp(host);
  const range = parseCidr(address ? `${host}/${address.bits}` : host);
  if (range ? isInAny(range, LOOPBACK) : /(^|\.)localhost$/.test(name)) {
    throw invalidRule(text, `in a pod, that is the pod itself; for this host, use ${HOST_NAME}`);
  }
  if (range) return { kind: "cidr", cidr: formatCidr(range), port };

  if (!isHostName(name)) {
    throw invalidRule(
      text,
      "use a host name, an IP address or a CIDR, with an optional port, such as db.example.com:5432",
    );
  }
  if (name.endsWith(`.${DNS_DOMAIN}`)) {
    throw invalidRule(text, "the isolated cluster resolves that name to a Service of its own");
  }
  return { kind: "name", name, port };
}

/**
 * Validates the values of --allow-egress.
 * @throws SpecError if a rule is invalid, or if there are too many
 */
export function validateEgressRules(allowedEgress: readonly string[]): void {
  if (allowedEgress.length > MAX_RULES) {
    throw new SpecError(`--allow-egress can be given at most ${MAX_RULES} times`);
  }

  for (const text of allowedEgress) parseEgressRule(text);
}

/**
 * Checks the allowed destinations against the cluster's network.
 * @throws SpecError if no packet to an allowed address could ever leave this network
 */
export function checkIsolation({ allowedEgress }: Isolation, network: Network): void {
  const hostCidrs = listHostCidrs(network);

  for (const text of allowedEgress) {
    const rule = parseEgressRule(text);
    if (rule.kind !== "cidr" || hostCidrs.includes(rule.cidr)) continue;

    if (getIpFamily(rule.cidr) === "IPv6" && !getFamilies(network).includes("IPv6")) {
      throw invalidRule(text, "the cluster has no IPv6 addresses");
    }
    if (isInAny(mustParseCidr(rule.cidr), listAllRanges(network))) {
      throw invalidRule(text, "the isolated cluster uses these addresses itself");
    }
  }
}

/** Returns the addresses of `HOST_NAME`, as CIDRs. */
export const listHostCidrs = (network: Network): string[] =>
  getFamilies(network).map(
    (family) => `${getHostAddress(network, family)}/${family === "IPv6" ? 128 : 32}`,
  );

const isInAny = (range: IpRange, cidrs: readonly string[]): boolean =>
  cidrs
    .map((cidr) => mustParseCidr(cidr))
    .some((other) => other.prefix <= range.prefix && rangesOverlap(other, range));

const invalidRule = (text: string, reason: string): SpecError =>
  new SpecError(`--allow-egress ${JSON.stringify(text)}: ${reason}`);
