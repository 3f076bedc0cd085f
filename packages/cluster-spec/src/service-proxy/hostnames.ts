import { isIP } from "node:net";
import { DNS_DOMAIN } from "../spec.ts";

/** A Service, as a host name or an address asks for it. */
export interface WantedService {
  namespace: string;
  name: string;
  /** The name or number of a port, or the name of a pod: the first label of "metrics.web.default.svc.localhost". */
  part?: string;
  /** The port's number, if it was given beside the name. */
  port?: number;
}

const LOCAL = ".localhost";
/** Behind the host of an Ingress that belongs to somebody else's domain: "www.example.com.ingress.localhost". */
const FOREIGN = ".ingress.localhost";

/** Returns the host in a Host header or in a URL: in lower case, without its port, brackets and a closing dot. */
export function hostOf(text = ""): string {
  const host = text.startsWith("[") ? text.slice(1, text.indexOf("]")) : text.replace(/:\d*$/, "");
  return host.toLowerCase().replace(/\.$/, "");
}

/** Browsers never ask a DNS server for these, so DNS rebinding can't lead them to this host. */
export const isLocal = (host: string): boolean => host === "localhost" || host.endsWith(LOCAL) || isIP(host) !== 0;

/** Reads "web.default.svc.localhost" and "8080.web.default.svc.localhost". A missing namespace is "default", as in kubectl. */
export function localService(host: string): WantedService | undefined {
  return host.endsWith(`.svc${LOCAL}`) ? serviceIn(host.slice(0, -`.svc${LOCAL}`.length)) : undefined;
}

/** Returns the name of this machine under which browsers find a host of an Ingress. "" stands for all hosts. */
export function browserHost(host: string): string | undefined {
  if (host.startsWith("*")) return undefined;
  return host === "" ? "localhost" : host.endsWith(LOCAL) ? host : host + FOREIGN;
}

/** Returns the host of an Ingress that `browserHost` has renamed. */
export const renamedHost = (host: string): string | undefined => (host.endsWith(FOREIGN) ? host.slice(0, -FOREIGN.length) : undefined);

const ENDINGS = [`.svc${LOCAL}`, `.svc.${DNS_DOMAIN}`, ".svc"];

/** Reads the names that pods use, too: "web.default.svc.cluster.local" and "web.default.svc". */
export function clusterService(host: string): WantedService | undefined {
  const ending = ENDINGS.find((one) => host.endsWith(one));
  return ending ? serviceIn(host.slice(0, -ending.length)) : undefined;
}

/** Reads the names that pods use most: "web.default" and "web". Names of web sites look the same. */
export const shortService = (host: string): WantedService | undefined =>
  isLocal(host) || host.split(".").length > 2 ? undefined : serviceIn(host);

function serviceIn(text: string): WantedService | undefined {
  const labels = text.split(".");
  if (labels.length > 3 || !labels.every((label) => /^[a-z0-9_]([-a-z0-9_]*[a-z0-9])?$/.test(label))) return undefined;
  if (labels.length === 1) return { namespace: "default", name: labels[0]! };
  const [namespace, name, part] = labels.reverse() as [string, string, string?];
  return { namespace, name, ...(part && { part }) };
}
