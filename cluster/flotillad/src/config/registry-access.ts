import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { hasErrorCode } from "@flotilla/base";
import { allRangesOf, DNS_DOMAIN, type Network } from "@flotilla/cluster-spec";
import { type Proxies, proxiesOf } from "@flotilla/oci";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";

/** How this cluster reaches image registries. */
export interface RegistryAccess {
  /** File in which `docker login` keeps the user's credentials. */
  dockerConfig: string;
  /** Proxies from the environment of the user who started flotillad. */
  proxies: Proxies;
}

/** Adds the cluster's own addresses and names to those that are reached without a proxy, since a proxy can't know them. */
export function exceptFor(network: Network, proxies: Proxies): Proxies {
  const own = [...allRangesOf(network), ".svc", `.${DNS_DOMAIN}`];
  return { ...proxies, no: [...(proxies.no ? [proxies.no] : []), ...own].join(",") };
}

/**
 * Reads the proxies from the environment and keeps them in a file. When the watchdog starts flotillad, the user's environment
 * is missing, and the proxies come from that file. They aren't passed as arguments, because a proxy's URL may contain a
 * password, and other users of the host can read the arguments of every process.
 */
export function keptProxies(file: string, env: Readonly<Record<string, string | undefined>>): Proxies {
  const given = proxiesOf(env);
  try {
    if (env["HTTPS_PROXY"] === undefined) return readOptionalJson<Proxies>(file) ?? given;
    mkdirSync(dirname(file), { recursive: true });
    replaceFile(file, JSON.stringify(given), 0o600);
  } catch (error) {
    // A full disk is no reason not to start.
    if (!hasErrorCode(error, "ENOSPC", "EDQUOT")) throw error;
  }
  return given;
}
