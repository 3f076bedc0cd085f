import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { openSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "@flotilla/testing";
import { Harness } from "../harness.ts";

/**
 * Returns the command of upstream's server: the value of KUBE_APISERVER, or
 * kube-apiserver if it is on the PATH. Returns undefined if there is none.
 */
export function upstreamServer(): string | undefined {
  const named = process.env["KUBE_APISERVER"];
  if (named) return named;
  return spawnSync("kube-apiserver", ["--version"]).status === 0 ? "kube-apiserver" : undefined;
}

/** Upstream's kube-apiserver with its own real etcd. */
export class Reference {
  /** Starts the etcd and creates the certificates. */
  private readonly harness = new Harness({ store: "etcd" });
  private child: ChildProcess | undefined;
  port = 0;

  get dir(): string {
    return this.harness.dir;
  }

  async start(binary: string): Promise<void> {
    await this.harness.start(0);
    this.port = await freePort();

    const file = (name: string) => join(this.dir, name);
    const log = openSync(file("kube-apiserver.log"), "a");
    const flags = [
      `--etcd-servers=${this.harness.etcdUrl}`,
      "--bind-address=127.0.0.1",
      "--advertise-address=127.0.0.1",
      "--endpoint-reconciler-type=none",
      `--secure-port=${this.port}`,
      `--client-ca-file=${file("ca.crt")}`,
      `--tls-cert-file=${file("apiserver.crt")}`,
      `--tls-private-key-file=${file("apiserver.key")}`,
      `--service-account-key-file=${file("sa.pub")}`,
      `--service-account-signing-key-file=${file("sa.key")}`,
      "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
      "--service-cluster-ip-range=10.96.0.0/12",
      "--authorization-mode=Node,RBAC",
      "--enable-bootstrap-token-auth",
      "--allow-privileged=true",
    ];

    this.child = spawn(binary, flags, { stdio: ["ignore", log, log], cwd: this.dir });
    // Kill the server even if the comparison crashes.
    process.once("exit", () => this.stop());
  }

  stop(): void {
    this.child?.kill("SIGKILL");
    this.harness.stop();
  }
}
