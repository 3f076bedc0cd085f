import { type ConfigMap, ConfigMaps } from "@flotilla/api";
import { type Clock, retry, withTimeout } from "@flotilla/base";
import type { ApiClient, ClientConfig } from "@flotilla/client";
import { type BootstrapToken, caCertHash, detachedSignature } from "@flotilla/pki";
import { parse } from "yaml";
import { wrapError } from "./output.ts";

const NAMESPACE = "kube-public";
const NAME = "cluster-info";
const RETRY_INTERVAL_MS = 5_000;
/**
 * Timeout for one discovery request. A control plane that crashes during a request may never
 * respond.
 */
const REQUEST_TIMEOUT_MS = 10_000;

export interface Discovery {
  /** Address (host:port) of an API server. */
  endpoint: string;
  token: BootstrapToken;
  /** Pinned CA public key hashes. If empty, any CA is accepted, which the user must opt in to. */
  hashes: readonly string[];
  /** How long to wait for the control plane to respond and to sign cluster-info with the token. */
  timeoutMs: number;
}

export interface DiscoveredCluster {
  server: string;
  ca: string;
}

/**
 * Performs token-based discovery: fetches cluster-info without TLS verification and checks its JWS
 * signature, which only a holder of the token can produce. The CA hash protects against other
 * holders of the token.
 * @throws Error with kubeadm's message
 */
export async function discover(
  deps: { clock: Clock; connect(config: ClientConfig): ApiClient },
  discovery: Discovery,
): Promise<DiscoveredCluster> {
  checkHashes(discovery.hashes);
  const read = (tls: ClientConfig["tls"]) => clusterInfo(deps, discovery, tls);
  const first = getVerifiedKubeconfig(await read({ insecureSkipVerify: true }), discovery.token);
  const found = parseCluster(first);
  if (discovery.hashes.length === 0) return found;
  const hash = caCertHash(found.ca);
  if (!discovery.hashes.some((known) => known.toLowerCase() === hash)) {
    throw new Error(
      `cluster CA found in ${NAME} ConfigMap is invalid: none of the public keys ${JSON.stringify(hash)} are pinned`,
    );
  }
  const second = (await read({ ca: found.ca })).data?.["kubeconfig"];
  if (second === first) return found;
  throw new Error(
    `the second kubeconfig from the ${NAME} ConfigMap (using validated TLS) was different from the first`,
  );
}

function checkHashes(hashes: readonly string[]): void {
  for (const hash of hashes) {
    const [format = "", value] = hash.split(":");
    const invalid = (why: string) =>
      new Error(`invalid discovery token CA certificate hash: ${why}`);
    if (value === undefined) throw invalid('invalid public key hash, expected "format:value"');
    if (format.toLowerCase() !== "sha256") {
      throw invalid(`unknown hash format ${JSON.stringify(format)}. Known format(s) are: sha256`);
    }
    const bytes = Math.floor(value.length / 2);
    if (bytes !== 32) {
      throw invalid(
        `invalid hash ${JSON.stringify(hash)}, expected a 32 byte SHA-256 hash, found ${bytes} bytes`,
      );
    }
  }
}

/**
 * Fetches the ConfigMap. It is signed shortly after a token is created, so this retries until the
 * signature appears.
 */
async function clusterInfo(
  { clock, connect }: Parameters<typeof discover>[0],
  { endpoint, token, timeoutMs }: Discovery,
  tls: ClientConfig["tls"],
): Promise<ConfigMap> {
  const client = connect({
    server: `https://${endpoint}`,
    grpcServers: [],
    tls,
    credentials: { kind: "none" },
  });
  const attempt = async () => {
    const request = (signal: AbortSignal) =>
      client.get(ConfigMaps, NAME, { namespace: NAMESPACE, signal });
    const map = await withTimeout(clock, REQUEST_TIMEOUT_MS, request).catch((error) => {
      throw wrapError(`failed to request the ${NAME} ConfigMap`, error);
    });
    if (map.data?.[`jws-kubeconfig-${token.id}`]) return map;
    throw new Error(
      `could not find a JWS signature in the ${NAME} ConfigMap for token ID ${JSON.stringify(token.id)}`,
    );
  };
  return retry(
    clock,
    { timeoutMs, intervalMs: Math.min(RETRY_INTERVAL_MS, timeoutMs) },
    attempt,
  ).finally(() => client.close());
}

/** Returns the kubeconfig in the ConfigMap if the token has signed it. */
function getVerifiedKubeconfig({ data }: ConfigMap, token: BootstrapToken): string {
  const kubeconfig = data?.["kubeconfig"];
  if (!kubeconfig) {
    throw new Error(
      `there is no kubeconfig key in the ${NAME} ConfigMap. This API Server isn't set up for token bootstrapping, can't connect`,
    );
  }
  if (data[`jws-kubeconfig-${token.id}`] === detachedSignature(kubeconfig, token)) {
    return kubeconfig;
  }
  throw new Error(
    "failed to verify JWS signature of received cluster info object, can't trust this API Server",
  );
}

function parseCluster(kubeconfig: string): DiscoveredCluster {
  const cluster = parse(kubeconfig)?.clusters?.[0]?.cluster;
  const ca = Buffer.from(cluster?.["certificate-authority-data"] ?? "", "base64").toString("utf8");
  if (!cluster?.server || !ca) throw new Error(`malformed kubeconfig in the ${NAME} ConfigMap`);
  return { server: cluster.server, ca };
}
