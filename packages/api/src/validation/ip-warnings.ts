/**
 * Warns about non-canonical IPs and CIDRs (KEP-4858). Stored objects may still have invalid ones.
 */
import { formatCidr, formatIp, parseCidr, parseIp } from "@flotilla/base";
import { cidrErrors, ipErrors, withoutZeros } from "./ip.ts";

/**
 * Returns the canonical form of an IP. For an IPv4-mapped IPv6 address, that is the IPv4 address.
 */
function normalizedIp(text: string): string | undefined {
  const ip = parseIp(withoutZeros(text));
  if (!ip) return undefined;
  const isMapped = ip.bits === 128 && ip.value >> 32n === 0xffffn;
  return formatIp(isMapped ? { bits: 32, value: ip.value & 0xffff_ffffn } : ip);
}

export function ipWarnings(text: string, field: string): string[] {
  const normalized = normalizedIp(text);
  if (normalized === undefined || normalized === text) return [];
  const given = JSON.stringify(text);
  const canonical = JSON.stringify(normalized);
  if (ipErrors(text).length > 0) {
    return [`${field}: non-standard IP address ${given} is invalid: use ${canonical}`];
  }
  return [`${field}: IPv6 address ${given} should be in RFC 5952 canonical format (${canonical})`];
}

/** Warns about the addresses that a Service or an Ingress has got from its load balancer. */
export function loadBalancerWarnings({
  status,
}: {
  status?: { loadBalancer?: { ingress?: readonly { ip?: string }[] } };
}): string[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip = "" }, index) =>
    ipWarnings(ip, `status.loadBalancer.ingress[${index}]`),
  );
}

export function cidrWarnings(text: string, field: string): string[] {
  const [ip = "", prefix = ""] = text.split("/");
  const address = normalizedIp(ip);
  const network = address && parseCidr(`${address}/${Number(prefix)}`);
  if (!network) return [];
  const given = JSON.stringify(text);
  const canonical = JSON.stringify(formatCidr(network));
  const warnings: string[] = [];
  if (parseIp(address)?.value !== network.address) {
    const single = JSON.stringify(`${address}/${network.bits}`);
    warnings.push(
      `${field}: CIDR value ${given} is ambiguous in this context (should be ${canonical} or ${single}?)`,
    );
  }
  if (cidrErrors(text).some((problem) => !problem.includes("bits set"))) {
    warnings.push(`${field}: non-standard CIDR value ${given} is invalid: use ${canonical}`);
  }
  if (warnings.length > 0 || canonical === given) return warnings;
  return [
    `${field}: IPv6 CIDR value ${given} should be in RFC 5952 canonical format (${canonical})`,
  ];
}
