import { isIP } from "node:net";
import { DNS_DOMAIN } from "../spec.ts";

/** A Service, as referenced by a hostname or address. */
export interface ServiceRef {
  namespace: string;
  name: string;
  /**
   * The name or number of a port, or the name of a pod: the first label of
   * "metrics.web.default.svc.localhost".
   */
  portOrPod?: string;
  /** The port number, if it was specified with the name. */
  port?: number;
}

const LOCAL = ".localhost";
/** Suffix for an Ingress host in an external domain: "www.example.com.ingress.localhost". */
const EXTERNAL_SUFFIX = ".ingress.localhost";

/**
 * Normalizes the host of a Host header or URL: lower case, without port, brackets or trailing dot.
 */
export function normalizeHost(text = ""): string {
  const host = text.startsWith("[") ? text.slice(1, text.indexOf("]")) : text.replace(/:\d*$/, "");
  return host.toLowerCase().replace(/\.$/, "");
}

/**
 * Returns whether a host is a local name. Browsers never resolve these through DNS, so they are
 * safe from DNS rebinding.
 */
export const isLocal = (host: string): boolean =>
  host === "localhost" || host.endsWith(LOCAL) || isIP(host) !== 0;

/**
 * Parses "web.default.svc.localhost" and "8080.web.default.svc.localhost". The namespace defaults
 * to "default", as in kubectl.
 */
export function localService(host: string): ServiceRef | undefined {
  return host.endsWith(`.svc${LOCAL}`)
    ? serviceIn(host.slice(0, -`.svc${LOCAL}`.length))
    : undefined;
}

/**
 * Returns the local hostname under which browsers reach an Ingress host. "" stands for all hosts.
 */
export function browserHost(host: string): string | undefined {
  if (host.startsWith("*")) return undefined;
  return host === "" ? "localhost" : host.endsWith(LOCAL) ? host : host + EXTERNAL_SUFFIX;
}

/** Returns the host of an Ingress that `browserHost` has renamed. */
export const renamedHost = (host: string): string | undefined =>
  host.endsWith(EXTERNAL_SUFFIX) ? host.slice(0, -EXTERNAL_SUFFIX.length) : undefined;

const SUFFIXES = [`.svc${LOCAL}`, `.svc.${DNS_DOMAIN}`, ".svc"];

/**
 * Parses a Service's hostname, including the in-cluster forms "web.default.svc.cluster.local" and
 * "web.default.svc".
 */
export function clusterService(host: string): ServiceRef | undefined {
  const suffix = SUFFIXES.find((each) => host.endsWith(each));
  return suffix ? serviceIn(host.slice(0, -suffix.length)) : undefined;
}

/**
 * Parses the short names "web.default" and "web", which are indistinguishable from external
 * domains.
 */
export const shortService = (host: string): ServiceRef | undefined =>
  isLocal(host) || host.split(".").length > 2 ? undefined : serviceIn(host);

function serviceIn(text: string): ServiceRef | undefined {
  const labels = text.split(".");
  if (
    labels.length > 3 ||
    !labels.every((label) => /^[a-z0-9_]([-a-z0-9_]*[a-z0-9])?$/.test(label))
  ) {
    return undefined;
  }
  if (labels.length === 1) return { namespace: "default", name: labels[0]! };
  const [namespace, name, portOrPod] = labels.reverse() as [string, string, string?];
  return { namespace, name, ...(portOrPod && { portOrPod }) };
}
