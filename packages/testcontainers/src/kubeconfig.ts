import { parse, stringify } from "yaml";

/** The names for which the API server's certificate is valid everywhere. */
const LOCAL = new Set(["127.0.0.1", "localhost"]);

interface Kubeconfig {
  clusters: { cluster: Record<string, unknown> }[];
}

const parseCluster = (kubeconfig: string) => (parse(kubeconfig) as Kubeconfig).clusters[0]!.cluster;

/** Returns the port of the API server. */
export const getPort = (kubeconfig: string): number =>
  Number(new URL(String(parseCluster(kubeconfig)["server"])).port);

/** Returns the cluster's CA certificate as PEM. */
export const getCaCertificate = (kubeconfig: string): string =>
  Buffer.from(String(parseCluster(kubeconfig)["certificate-authority-data"]), "base64").toString();

/**
 * Returns the kubeconfig with a different server address. Docker may run on a remote host that
 * isn't in the certificate's SANs, so clients then verify it against "localhost".
 */
export function withServer(kubeconfig: string, host: string, port: number): string {
  const parsed = parse(kubeconfig) as Kubeconfig;
  for (const { cluster } of parsed.clusters) {
    cluster["server"] = `https://${host}:${port}`;
    if (!LOCAL.has(host)) cluster["tls-server-name"] = "localhost";
    delete cluster["extensions"]; // they name addresses inside of the container
  }
  return stringify(parsed);
}
