import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import {
  type CertificateSigningRequest,
  CertificateSigningRequests,
  isApiError,
} from "@flotilla/api";
import {
  type Clock,
  type Logger,
  type Random,
  randomName,
  sleep,
  undefinedIfMissing,
  waitFor,
} from "@flotilla/base";
import type { ApiClient, ClientConfig } from "@flotilla/client";
import { createCsr, kubeconfigYaml } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";

/** Whether a certificate is for the kubelet as a client of the API, or for its own server. */
export type CertificateUse = "client" | "server";

const SIGNERS = {
  client: "kubernetes.io/kube-apiserver-client-kubelet",
  server: "kubernetes.io/kubelet-serving",
};
const POLL_MS = 500;
/**
 * How long to wait for a certificate to be signed, as `certificateWaitTimeout` of client-go's
 * certificate manager.
 */
const SIGNING_TIMEOUT_MS = 15 * 60_000;

export interface BootstrapDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  connect(config: ClientConfig): ApiClient;
}

/**
 * Obtains the kubelet's client certificate (TLS bootstrapping). Creates a CSR using the bootstrap
 * token, waits until it is signed, and writes a kubeconfig that uses the certificate. Retries
 * until the API server responds.
 */
export async function bootstrap(
  deps: BootstrapDeps,
  config: ClientConfig,
  paths: { kubeconfig: string; certDirectory: string },
  nodeName: string,
  signal: AbortSignal,
): Promise<void> {
  const client = deps.connect(config);
  try {
    const key = await ensureKey(paths.certDirectory, nodeName);
    while (!signal.aborted) {
      try {
        const cert = await requestCertificate(deps, client, key.csr, signal);
        if (cert) return await writeKubeconfig(paths, config, nodeName, cert, key.key);
      } catch (error) {
        deps.log.warn("certificate not obtained", { error: (error as Error).message });
      }
      await sleep(deps.clock, POLL_MS, signal);
    }
  } finally {
    client.close();
  }
}

/** Returns the path of a certificate and its key. */
export const certificateFile = (directory: string, use: CertificateUse = "client"): string =>
  join(directory, `kubelet-${use}-current.pem`);

export const createNodeCsr = (nodeName: string, hosts: readonly string[] = []): Pending =>
  createCsr({ commonName: `system:node:${nodeName}`, organizations: ["system:nodes"] }, hosts);

interface Pending {
  csr: string;
  key: string;
}

/**
 * Returns the saved key and signing request, or creates them. They stay the same after a restart,
 * so that an approved request can still be used.
 */
async function ensureKey(directory: string, nodeName: string): Promise<Pending> {
  const path = join(directory, "kubelet-client.pending.json");
  const known = await readFile(path, "utf8").catch(undefinedIfMissing);
  if (known) return JSON.parse(known) as Pending;
  const created = createNodeCsr(nodeName);
  await mkdir(directory, { recursive: true });
  await writeFile(path, JSON.stringify(created), { mode: 0o600 });
  return created;
}

/**
 * Submits a CSR and waits until it is signed. Resolves to undefined if the signal aborts.
 * @throws Error if it is denied, fails, is deleted, or isn't signed within 15 minutes
 */
export async function requestCertificate(
  deps: Omit<BootstrapDeps, "connect">,
  client: ApiClient,
  csr: string,
  signal: AbortSignal,
  use: CertificateUse = "client",
): Promise<string | undefined> {
  const request = {
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: {
      name:
        use === "client"
          ? `node-csr-${randomName(deps.random, 12)}`
          : `csr-${randomName(deps.random, 5)}`,
    },
    spec: {
      request: Buffer.from(csr).toString("base64"),
      signerName: SIGNERS[use],
      usages: ["digital signature", `${use} auth`],
    },
  } as CertificateSigningRequest;

  let current = await client.create(CertificateSigningRequests, request);
  deps.log.info("waiting for our certificate to be signed", { csr: current.metadata.name });

  let lastError = "";
  const refresh = async () => {
    try {
      current = await client.get(CertificateSigningRequests, current.metadata.name);
    } catch (error) {
      // Somebody may be about to approve this request, so it outlasts an outage of the API.
      if (isApiError(error, "NotFound", "Unauthorized", "Forbidden")) throw error;

      const { message } = error as Error;
      if (message !== lastError) deps.log.warn("could not read our CSR", { error: message });
      lastError = message;
    }
  };

  const polling = { timeoutMs: SIGNING_TIMEOUT_MS, intervalMs: POLL_MS, signal };
  const certificate = await waitFor(deps.clock, polling, async ({ attempt }) => {
    if (attempt > 0) await refresh();
    if (current.status?.certificate) {
      return Buffer.from(current.status.certificate, "base64").toString("utf8");
    }
    const denied = current.status?.conditions?.find(
      (c) => c.type === "Denied" || c.type === "Failed",
    );
    if (denied) {
      throw new Error(
        `certificate signing request ${current.metadata.name} was denied or failed: ${denied.message ?? denied.reason}`,
      );
    }
    return undefined;
  });
  if (signal.aborted) return undefined;
  if (certificate === undefined) {
    throw new Error("certificate request was not signed: timed out waiting for the condition");
  }
  return certificate;
}

async function writeKubeconfig(
  paths: { kubeconfig: string; certDirectory: string },
  config: ClientConfig,
  nodeName: string,
  cert: string,
  key: string,
): Promise<void> {
  const pem = certificateFile(paths.certDirectory);
  replaceFile(pem, `${cert}${key}`, 0o600);
  const text = kubeconfigYaml({
    clusterName: "default-cluster",
    server: config.server,
    caCert: config.tls.ca ?? "",
    user: `system:node:${nodeName}`,
    credentials: { certFile: pem, keyFile: pem },
    contextName: "default-context",
    grpcServers: config.grpcServers,
  });
  await mkdir(dirname(paths.kubeconfig), { recursive: true });
  replaceFile(paths.kubeconfig, text, 0o600);
}
