/**
 * Checks that IPs are in canonical form, which fields newer than Kubernetes 1.31 require, so that
 * they can be compared as strings.
 */
import { formatIp, parseIp } from "@flotilla/base";
import { cidrErrors, ipErrors } from "./ip.ts";

/** Returns the short form of an address, such as "10.0.0.1" or "2001:db8::1". */
export function canonicalIp(text: string): string {
  const ip = parseIp(text);
  return ip ? formatIp(ip) : text;
}

export function canonicalIpErrors(text: string): string[] {
  const errors = ipErrors(text);
  const canonical = errors.length > 0 ? text : canonicalIp(text);
  return canonical === text ? errors : [`must be in canonical form (${JSON.stringify(canonical)})`];
}

export function canonicalCidrErrors(text: string): string[] {
  const errors = cidrErrors(text);
  if (errors.length > 0) return errors;
  const [address = "", prefix] = text.split("/");
  const canonical = `${canonicalIp(address)}/${prefix}`;
  return canonical === text ? [] : [`must be in canonical form (${JSON.stringify(canonical)})`];
}
