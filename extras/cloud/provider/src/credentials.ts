import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createCa, type IssueEnv, issue, type KeyPair } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import type { ServerTls } from "@flotilla/rpc";

/**
 * Makes the certificates for the gRPC interface, which only accepts clients that have one of this authority. Whoever runs
 * cluster-autoscaler gives it the file `cloud-config.yaml`, which names the certificates. Those that exist already are kept.
 * @param address at which clients reach the interface
 */
export function autoscalerTls(folder: string, { address, port }: { address: string; port: number }, env: IssueEnv): ServerTls {
  const path = (name: string) => join(folder, name);
  if (!existsSync(path("client.key"))) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const authority = createCa("flotilla-cloud", env);
    const write = (name: string, { cert, key }: KeyPair) => {
      replaceFile(path(`${name}.crt`), cert);
      replaceFile(path(`${name}.key`), key, 0o600);
    };
    replaceFile(path("ca.crt"), authority.cert);
    write("server", issue(authority, { subject: { commonName: "cloud" }, altNames: [address], usages: ["server"] }, env));
    // The client's key comes last: it tells the next start that all other files are complete.
    write("client", issue(authority, { subject: { commonName: "cluster-autoscaler" }, usages: ["client"] }, env));
  }
  // Upstream's names for these fields. The file is for `cluster-autoscaler --cloud-provider=externalgrpc --cloud-config=FILE`.
  const fields = { address: `${address}:${port}`, key: path("client.key"), cert: path("client.crt"), cacert: path("ca.crt") };
  const lines = Object.entries(fields).map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`);
  replaceFile(path("cloud-config.yaml"), lines.join(""));
  const read = (name: string) => readFileSync(path(name), "utf8");
  const certificates = { ca: read("ca.crt"), cert: read("server.crt"), key: read("server.key") };
  return { options: { ...certificates, requestCert: true, rejectUnauthorized: true } };
}
