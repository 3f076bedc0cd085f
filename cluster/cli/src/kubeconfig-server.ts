import { InvalidArgumentError } from "commander";
import { parse, stringify } from "yaml";

/** A name that is in the certificates of all API servers. */
const CERTIFIED = "localhost";

/**
 * Changes a kubeconfig so that it leads to another address of the same API servers, such as that of a load balancer in front of them. Their
 * certificates don't have this address, so clients are told which name to expect there.
 */
export function atServer(kubeconfig: string, server: string): string {
  const document = parse(kubeconfig) as { clusters: { cluster: Record<string, unknown> }[] };
  for (const { cluster } of document.clusters) Object.assign(cluster, { server, "tls-server-name": CERTIFIED });
  return stringify(document, { lineWidth: 0 });
}

/** Reads an option with an address of the API. @throws InvalidArgumentError */
export function httpsUrl(value: string): string {
  if (URL.canParse(value) && new URL(value).protocol === "https:") return value;
  throw new InvalidArgumentError("use an address such as https://cluster.example.com:6443");
}
