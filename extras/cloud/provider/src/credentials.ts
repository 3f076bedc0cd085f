import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createCa, type IssueEnv, issue, type KeyPair } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import type { ServerTls } from "@flotilla/rpc";

/**
 * Creates a CA and the mutual TLS certificates for the gRPC server, unless they exist. Also writes
 * `cloud-config.yaml`, which points cluster-autoscaler to them.
 * @param address at which clients reach the server
 */
export function autoscalerTls(
  dir: string,
  { address, port }: { address: string; port: number },
  env: IssueEnv,
): ServerTls {
  const path = (name: string) => join(dir, name);
  if (!existsSync(path("client.key"))) {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    const ca = createCa("flotilla-cloud", env);

    const write = (name: string, { cert, key }: KeyPair) => {
      replaceFile(path(`${name}.crt`), cert);
      replaceFile(path(`${name}.key`), key, 0o600);
    };

    replaceFile(path("ca.crt"), ca.cert);
    write(
      "server",
      issue(ca, { subject: { commonName: "cloud" }, altNames: [address], usages: ["server"] }, env),
    );
    // The client key is written last, because it marks the other files as complete.
    write(
      "client",
      issue(ca, { subject: { commonName: "cluster-autoscaler" }, usages: ["client"] }, env),
    );
  }

  // Upstream's names for these fields. The file is for `cluster-autoscaler
  // --cloud-provider=externalgrpc --cloud-config=FILE`.
  const formatConfig = (locate: (name: string) => string) =>
    Object.entries({
      address: `${address}:${port}`,
      key: locate("client.key"),
      cert: locate("client.crt"),
      cacert: locate("ca.crt"),
    })
      .map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
      .join("");
  replaceFile(path("cloud-config.yaml"), formatConfig(path));
  // A pod has the directory at another path, as its working directory.
  replaceFile(
    path("pod-config.yaml"),
    formatConfig((name) => name),
  );

  const read = (name: string) => readFileSync(path(name), "utf8");
  const certificates = { ca: read("ca.crt"), cert: read("server.crt"), key: read("server.key") };
  return { options: { ...certificates, requestCert: true, rejectUnauthorized: true } };
}
