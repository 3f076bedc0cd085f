import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { hasErrorCode } from "@flotilla/base";
import { allRangesOf, DNS_DOMAIN, type Network } from "@flotilla/cluster-spec";
import { type Proxies, proxiesOf } from "@flotilla/oci";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";

/** This cluster's settings for accessing image registries. */
export interface RegistryAccess {
  /** File in which `docker login` keeps the user's credentials. */
  dockerConfig: string;
  /** Proxy settings from the environment of the user who started flotillad. */
  proxies: Proxies;
}

/** Adds the cluster's CIDRs and DNS domains to NO_PROXY, since a proxy can't reach them. */
export function withClusterNoProxy(network: Network, proxies: Proxies): Proxies {
  const clusterHosts = [...allRangesOf(network), ".svc", `.${DNS_DOMAIN}`];
  return { ...proxies, no: [...(proxies.no ? [proxies.no] : []), ...clusterHosts].join(",") };
}

/**
 * Reads the proxy settings from the environment and persists them. When the watchdog restarts flotillad, the user's environment is missing,
 * so they are read from the file. They aren't passed as arguments, because a proxy URL may contain a password and other users can read any
 * process's arguments.
 */
export function persistProxies(file: string, env: Readonly<Record<string, string | undefined>>): Proxies {
  const fromEnv = proxiesOf(env);
  try {
    if (env["HTTPS_PROXY"] === undefined) return readOptionalJson<Proxies>(file) ?? fromEnv;
    mkdirSync(dirname(file), { recursive: true });
    replaceFile(file, JSON.stringify(fromEnv), 0o600);
  } catch (error) {
    // A full disk must not prevent startup.
    if (!hasErrorCode(error, "ENOSPC", "EDQUOT")) throw error;
  }
  return fromEnv;
}
