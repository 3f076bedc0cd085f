/** Warns about addresses and networks that can be written in a better way (KEP-4858). Stored objects may still have wrong ones. */
import { formatCidr, formatIp, parseCidr, parseIp } from "@flotilla/base";
import { cidrErrors, ipErrors, withoutZeros } from "./ip.ts";

/** Returns the usual form of an address. That of an IPv4-mapped IPv6 address is the IPv4 address. */
function usualIp(text: string): string | undefined {
  const ip = parseIp(withoutZeros(text));
  if (!ip) return undefined;
  const isMapped = ip.bits === 128 && ip.value >> 32n === 0xffffn;
  return formatIp(isMapped ? { bits: 32, value: ip.value & 0xffff_ffffn } : ip);
}

export function ipWarnings(text: string, field: string): string[] {
  const usual = usualIp(text);
  if (usual === undefined || usual === text) return [];
  const [said, better] = [JSON.stringify(text), JSON.stringify(usual)];
  if (ipErrors(text).length > 0) return [`${field}: non-standard IP address ${said} is invalid: use ${better}`];
  return [`${field}: IPv6 address ${said} should be in RFC 5952 canonical format (${better})`];
}

/** Warns about the addresses that a Service or an Ingress has got from its load balancer. */
export function loadBalancerWarnings({ status }: { status?: { loadBalancer?: { ingress?: readonly { ip?: string }[] } } }): string[] {
  return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip = "" }, index) => ipWarnings(ip, `status.loadBalancer.ingress[${index}]`));
}

export function cidrWarnings(text: string, field: string): string[] {
  const [ip = "", prefix = ""] = text.split("/");
  const address = usualIp(ip);
  const network = address && parseCidr(`${address}/${Number(prefix)}`);
  if (!network) return [];
  const [said, better] = [JSON.stringify(text), JSON.stringify(formatCidr(network))];
  const warnings: string[] = [];
  if (parseIp(address)?.value !== network.address) {
    const single = JSON.stringify(`${address}/${network.bits}`);
    warnings.push(`${field}: CIDR value ${said} is ambiguous in this context (should be ${better} or ${single}?)`);
  }
  if (cidrErrors(text).some((problem) => !problem.includes("bits set")))
    warnings.push(`${field}: non-standard CIDR value ${said} is invalid: use ${better}`);
  if (warnings.length > 0 || better === said) return warnings;
  return [`${field}: IPv6 CIDR value ${said} should be in RFC 5952 canonical format (${better})`];
}
