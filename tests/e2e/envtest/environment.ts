// Starts a control plane from a directory of binaries as controller-runtime's envtest does
// (pkg/internal/testing/controlplane).
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { createCa, issue, kubeconfigYaml } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { freePorts, until } from "@flotilla/testing";
import { FLOTILLA, ok } from "../../support/run.ts";

/**
 * Returns a directory that is deleted after the test. Its name tests the quoting in the scripts.
 */
export function temporaryDirectory(t: { after(cleanup: () => void): void }): string {
  const directory = mkdtempSync(join(tmpdir(), "envtest's dir-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Runs `flotilla envtest`, and returns the directory that it prints. */
export const assetsIn = async (home: string): Promise<string> =>
  (await ok(FLOTILLA, ["envtest"], { env: { FLOTILLA_HOME: home } })).trim();

export interface Options {
  env?: Record<string, string>;
  /** What a suite adds with `Configure()`. */
  flags?: string[];
  /** A command that runs each server as its child, in place of the test binary. */
  parent?: string[];
}

export interface Server {
  process: ChildProcess;
  /**
   * Resolves to the exit code and the output, once no process holds the output's pipes. Go's
   * `Cmd.Wait` waits for the same.
   */
  closed: Promise<{ code: number | null; output: string }>;
  /** Sends SIGTERM to the process group, and resolves like `closed`. */
  stop(): Server["closed"];
}

export interface Environment {
  etcd: Server;
  apiServer: Server;
  certDir: string;
  /** Runs the directory's kubectl as an administrator, and returns its output. */
  kubectl(...args: string[]): Promise<string>;
}

/** @throws Error with a server's output if it exits before it is healthy */
export async function startEnvironment(
  t: TestContext,
  assets: string,
  options: Options = {},
): Promise<Environment> {
  const servers: Server[] = [];
  t.after(async () => {
    for (const server of servers.toReversed()) await server.stop();
  });
  const start = async (name: string, flags: string[], healthUrl: string) => {
    const server = startServer(
      [...(options.parent ?? []), join(assets, name), ...flags],
      options.env,
    );
    servers.push(server);
    await until(
      async () => server.process.exitCode !== null || (await fetchStatusCode(healthUrl)) === 200,
    );
    if (server.process.exitCode !== null) {
      throw new Error(`${name} exited: ${(await server.closed).output}`);
    }
    return server;
  };
  const hasFlag = async (name: string, flag: string) =>
    new RegExp(`^\\s*${flag}\\b`, "m").test(await ok(join(assets, name), ["--help"]));

  const directory = temporaryDirectory(t);
  const [clientPort, peerPort, securePort] = await freePorts(3);
  const etcdUrl = `http://127.0.0.1:${clientPort}`;
  const etcdFlags = [
    `--advertise-client-urls=${etcdUrl}`,
    `--data-dir=${join(directory, "etcd")}`,
    `--listen-client-urls=${etcdUrl}`,
    `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
    ...((await hasFlag("etcd", "--unsafe-no-fsync")) ? ["--unsafe-no-fsync=true"] : []),
  ];
  const etcd = await start("etcd", etcdFlags, `${etcdUrl}/health`);

  const url = `https://127.0.0.1:${securePort}/`;
  const certDir = join(directory, "certs");
  const kubeconfig = writeCredentials(certDir, url);
  const serverFlags = [
    "--allow-privileged=true",
    "--authorization-mode=RBAC",
    "--bind-address=127.0.0.1",
    `--cert-dir=${certDir}`,
    `--client-ca-file=${join(certDir, "client-cert-auth-ca.crt")}`,
    "--disable-admission-plugins=ServiceAccount",
    `--etcd-servers=${etcdUrl}`,
    `--secure-port=${securePort}`,
    `--service-account-issuer=${url}`,
    `--service-account-key-file=${join(certDir, "sa-signer.crt")}`,
    `--service-account-signing-key-file=${join(certDir, "sa-signer.key")}`,
    "--service-cluster-ip-range=10.0.0.0/24",
    ...((await hasFlag("kube-apiserver", "--insecure-port")) ? ["--insecure-port=0"] : []),
    ...(options.flags ?? []),
  ];
  const apiServer = await start("kube-apiserver", serverFlags, `${url}healthz`);
  return {
    etcd,
    apiServer,
    certDir,
    kubectl: (...args) => ok(join(assets, "kubectl"), [`--kubeconfig=${kubeconfig}`, ...args]),
  };
}

function startServer([command = "", ...args]: string[], env: Options["env"]): Server {
  const child = spawn(command, args, {
    detached: true,
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  const closed = once(child, "close").then(() => ({ code: child.exitCode, output }));
  const stop = () => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, "SIGTERM");
    return closed;
  };
  return { process: child, closed, stop };
}

/** Fills the certificate directory, and returns the path of an administrator's kubeconfig. */
function writeCredentials(certDir: string, server: string): string {
  const env = { nowMs: Date.now(), random: systemRandom };
  const servingCa = createCa("envtest-environment", env);
  const clientCa = createCa("envtest-environment", env);
  const signer = createCa("envtest-environment", env);

  const serving = issue(
    servingCa,
    { subject: { commonName: "localhost" }, altNames: ["127.0.0.1"], usages: ["server"] },
    env,
  );
  const admin = issue(
    clientCa,
    { subject: { commonName: "admin", organizations: ["system:masters"] }, usages: ["client"] },
    env,
  );

  const files = {
    "apiserver.crt": serving.cert,
    "apiserver.key": serving.key,
    "client-cert-auth-ca.crt": clientCa.cert,
    "sa-signer.crt": signer.cert,
    "sa-signer.key": signer.key,
    "admin.kubecfg": kubeconfigYaml({
      clusterName: "envtest",
      server,
      caCert: servingCa.cert,
      user: "envtest",
      credentials: admin,
    }),
  };
  mkdirSync(certDir);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(certDir, name), text);
  return join(certDir, "admin.kubecfg");
}

function fetchStatusCode(url: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    const { get } = url.startsWith("https:") ? https : http;
    get(url, { agent: false, rejectUnauthorized: false }, (response) =>
      resolve(response.resume().statusCode),
    ).on("error", reject);
  });
}
