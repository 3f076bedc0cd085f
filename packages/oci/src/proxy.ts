import { BlockList, isIP } from "node:net";
import { captures } from "@flotilla/base";

/** The proxies from the usual environment variables. "" means that the variable isn't set. */
export interface Proxies {
  /** HTTPS_PROXY */
  https: string;
  /** HTTP_PROXY */
  http: string;
  /** NO_PROXY */
  no: string;
}

/** Reads the environment variables, whose names may also be in lower case. */
export function readProxies(env: Readonly<Record<string, string | undefined>>): Proxies {
  const value = (name: string) => env[name] || env[name.toLowerCase()] || "";
  return { https: value("HTTPS_PROXY"), http: value("HTTP_PROXY"), no: value("NO_PROXY") };
}

/**
 * Returns the proxy URL for a connection, or undefined for a direct one. Follows Go's rules.
 * @throws Error if that proxy's address is invalid
 */
export function proxyFor(
  host: string,
  port: number,
  secure: boolean,
  proxies: Proxies,
): URL | undefined {
  const proxy = secure ? proxies.https : proxies.http;
  const name = host.toLowerCase().replace(/^\[|\]$/g, "");
  if (!proxy || name === "localhost" || name === "::1" || name.startsWith("127.")) return undefined;
  const entries = proxies.no.split(",").map((entry) => entry.trim().toLowerCase());
  if (entries.some((entry) => entry !== "" && isExempt(entry, name, port))) return undefined;
  const url = URL.parse(proxy.includes("://") ? proxy : `http://${proxy}`);
  // The message omits the value, which may contain a password.
  if (!url) throw new Error(`invalid proxy address in ${secure ? "HTTPS_PROXY" : "HTTP_PROXY"}`);
  return url;
}

function isExempt(entry: string, name: string, port: number): boolean {
  if (entry === "*") return true;
  const range = captures(/^(.+)\/(\d+)$/, entry, 2);
  if (range) {
    return (
      isIP(name) !== 0 && isIP(range[0]) === isIP(name) && inRange(name, range[0], Number(range[1]))
    );
  }
  const [, address = "", requestedPort] = /^(.*?)(?::(\d+))?$/.exec(entry) ?? [];
  if (isIP(entry) === 6) return entry === name;
  if (requestedPort !== undefined && Number(requestedPort) !== port) return false;
  if (isIP(address)) return address === name;
  const domain = address.replace(/^\*?\./, "");
  return name.endsWith(`.${domain}`) || (name === domain && !address.startsWith("."));
}

function inRange(ip: string, network: string, prefix: number): boolean {
  const list = new BlockList();
  try {
    list.addSubnet(network, prefix, isIP(network) === 6 ? "ipv6" : "ipv4");
  } catch {
    return false; // an entry that isn't a valid CIDR matches nothing
  }
  return list.check(ip, isIP(ip) === 6 ? "ipv6" : "ipv4");
}
