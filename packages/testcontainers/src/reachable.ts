import { connect } from "node:tls";

/** Connections to addresses behind a firewall hang until this timeout. */
const CONNECT_TIMEOUT_MS = 5000;

/**
 * Returns the first host on which the cluster serves this port, or undefined. Another process may
 * listen there, so the server's certificate is verified against the CA.
 * @param ca the CA certificate, as PEM
 */
export async function reachableHost(
  hosts: readonly string[],
  port: number,
  ca: string,
): Promise<string | undefined> {
  for (const host of hosts) if (await isReachable(host, port, ca)) return host;
  return undefined;
}

function isReachable(host: string, port: number, ca: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({
      host,
      port,
      ca,
      servername: "localhost",
      timeout: CONNECT_TIMEOUT_MS,
    });
    const end = (isCluster: boolean) => {
      socket.destroy();
      resolve(isCluster);
    };
    socket.once("secureConnect", () => end(true)); // it is only emitted for a valid certificate
    socket.once("error", () => end(false));
    socket.once("timeout", () => end(false));
  });
}
