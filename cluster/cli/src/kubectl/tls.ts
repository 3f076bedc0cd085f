import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { TlsConfig } from "@flotilla/client/kubeconfig.ts";
import type { Context } from "@flotilla/kubectl";

/** Returns the certificates that a context names. Paths are relative to the folder of the kubeconfig. */
export function tlsOf({ cluster, user }: Context, folder: string): TlsConfig {
  const read = (entry: Context["cluster"], name: string): string | undefined => {
    const [data, path] = [entry[`${name}-data`], entry[name]];
    if (data) return Buffer.from(String(data), "base64").toString();
    return path ? readFileSync(resolve(folder, String(path)), "utf8") : undefined;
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
