import { InvalidArgumentError } from "commander";
import { parse, stringify } from "yaml";

/** A SAN in the certificates of all API servers. */
const TLS_SERVER_NAME = "localhost";

/**
 * Points a kubeconfig at another address of the same API servers, such as a load balancer. That
 * address isn't in their certificates, so this also sets `tls-server-name`.
 */
export function withServer(kubeconfig: string, server: string): string {
  const document = parse(kubeconfig) as { clusters: { cluster: Record<string, unknown> }[] };
  for (const { cluster } of document.clusters) {
    Object.assign(cluster, { server, "tls-server-name": TLS_SERVER_NAME });
  }
  return stringify(document, { lineWidth: 0 });
}

/**
 * Parses an option with the API server's URL.
 * @throws InvalidArgumentError
 */
export function httpsUrl(value: string): string {
  if (URL.canParse(value) && new URL(value).protocol === "https:") return value;
  throw new InvalidArgumentError("use an address such as https://cluster.example.com:6443");
}
