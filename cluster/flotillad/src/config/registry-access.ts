import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { type Clock, hasErrorCode } from "@flotilla/base";
import { DNS_DOMAIN, type Layout, listAllRanges, type Network } from "@flotilla/cluster-spec";
import {
  type Dial,
  dialDirectly,
  ImageStore,
  type Proxies,
  type PullProgress,
  pullImage,
  readProxies,
  type StoredImage,
} from "@flotilla/oci";
import { replaceFile } from "@flotilla/process";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";

/** This cluster's settings for accessing image registries. */
export interface RegistryAccess {
  /** File in which `docker login` keeps the user's credentials. */
  dockerConfig: string;
  /** Proxy settings from the environment of the user who started flotillad. */
  proxies: Proxies;
  /** Whether flotillad runs in Flotilla's image, where localhost is not the user's host. */
  isInContainer?: boolean;
}

const NOT_THE_HOST =
  "connection refused: localhost is Flotilla's container, which can't reach the loopback address of your host. " +
  "Push the image to the cluster's registry (`flotilla status` shows it), or use `flotilla image load`";

/** Returns the function with which flotillad connects to registries. */
export function dialRegistries({ proxies, isInContainer }: RegistryAccess): Dial {
  const dial = dialDirectly(proxies);

  return (host, port, secure) =>
    dial(host, port, secure).catch((error) => {
      const meansHost = isInContainer && ["localhost", "127.0.0.1", "::1"].includes(host);
      // Without IPv6, connecting to ::1 fails with the second code.
      throw meansHost && hasErrorCode(error, "ECONNREFUSED", "EADDRNOTAVAIL")
        ? new Error(NOT_THE_HOST, { cause: error })
        : error;
    });
}

/**
 * Pulls an image into the shared image store, with the user's mirrors and credentials.
 * @throws ImageError
 */
export function pullForCluster(
  layout: Layout,
  { registries, clock }: { registries: RegistryAccess; clock: Clock },
  name: string,
  onProgress?: (progress: PullProgress) => void,
): Promise<StoredImage> {
  const store = new ImageStore(layout.imageStore, clock);
  const config = {
    registriesFile: layout.registriesFile,
    dockerConfigFile: registries.dockerConfig,
    arch: process.arch,
  };
  return pullImage(
    store,
    { clock, dial: dialRegistries(registries) },
    config,
    name,
    undefined,
    onProgress,
  );
}

/** Adds the cluster's CIDRs and DNS domains to NO_PROXY, since a proxy can't reach them. */
export function withClusterNoProxy(network: Network, proxies: Proxies): Proxies {
  const clusterHosts = [...listAllRanges(network), ".svc", `.${DNS_DOMAIN}`];
  return { ...proxies, no: [...(proxies.no ? [proxies.no] : []), ...clusterHosts].join(",") };
}

/**
 * Reads the proxy settings from the environment and persists them. When the watchdog restarts
 * flotillad, the user's environment is missing, so they are read from the file. They aren't passed
 * as arguments, because a proxy URL may contain a password and other users can read any process's
 * arguments.
 */
export function persistProxies(
  file: string,
  env: Readonly<Record<string, string | undefined>>,
): Proxies {
  const fromEnv = readProxies(env);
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
