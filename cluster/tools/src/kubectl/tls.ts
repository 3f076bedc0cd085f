import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { TlsConfig } from "@flotilla/client/kubeconfig.ts";
import type { Context } from "@flotilla/kubectl";

/** Loads the TLS settings of a context. Paths are relative to the kubeconfig's directory. */
export function loadTlsConfig({ cluster, user }: Context, dir: string): TlsConfig {
  const read = (entry: Context["cluster"], name: string): string | undefined => {
    const data = entry[`${name}-data`];
    const path = entry[name];
    if (data) return Buffer.from(String(data), "base64").toString();
    return path ? readFileSync(resolve(dir, String(path)), "utf8") : undefined;
  };
  const serverName = cluster["tls-server-name"];
  return {
    ca: read(cluster, "certificate-authority"),
    cert: read(user, "client-certificate"),
    key: read(user, "client-key"),
    insecureSkipVerify: cluster["insecure-skip-tls-verify"] === true,
    ...(serverName ? { serverName: String(serverName) } : {}),
  };
}
