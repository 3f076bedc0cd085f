// The agents of a multi-host cluster serve their unix sockets on a TCP port too. As for a kubelet's
// port, the client needs the API server's certificate for kubelets, and the server's certificate is
// self-signed. Both ports can run any command on the node.
import { readFileSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { ConnectionLimiter } from "@flotilla/base";
import { joinSockets } from "@flotilla/forwarding/tunnel.ts";
import { createCa } from "@flotilla/pki";
import type { BaseDeps } from "@flotilla/process";
import { PKI } from "./certificates.ts";

export const AGENT_PORT = 10270;
/** The agent's socket on each host. */
export const AGENT_SOCKET = "/run/flotilla/agent.sock";

const CLIENT = "kube-apiserver-kubelet-client";
const HANDSHAKE_TIMEOUT_MS = 10_000;
const MAX_CONNECTIONS = 256;
/**
 * The socket options that detect dead peers. A host that loses power doesn't close its connections.
 */
const KEEPALIVE = { keepAlive: true, keepAliveInitialDelay: 15_000, noDelay: true };

/**
 * Creates the server that forwards the connections of control plane hosts to an agent's socket.
 * `pki` is the directory with ca.crt.
 */
export function agentPortServer(
  { clock, random }: Pick<BaseDeps, "clock" | "random">,
  { socket = AGENT_SOCKET, pki = PKI, handshakeTimeoutMs = HANDSHAKE_TIMEOUT_MS } = {},
): Server {
  const identity = createCa("flotilla-node-agent", { nowMs: clock.now(), random });
  const tls = {
    ...identity,
    ca: readFileSync(join(pki, "ca.crt")),
    requestCert: true,
    rejectUnauthorized: true,
  };
  const server = createTlsServer(
    { ...tls, ...KEEPALIVE, handshakeTimeout: handshakeTimeoutMs },
    (client) => {
      client.on("error", () => client.destroy());
      // The same CA has signed the certificates of all users and nodes.
      if (client.getPeerCertificate().subject?.CN === CLIENT) {
        joinSockets(client, connect(socket));
      } else {
        client.destroy();
      }
    },
  );
  // Node.js only reports a handshake timeout. The connection would keep its slot forever.
  server.on("tlsClientError", (_error, client) => client.destroy());
  new ConnectionLimiter(server, undefined, { maxUnauthenticated: MAX_CONNECTIONS });
  return server;
}

/**
 * Creates a server that forwards each connection to the agent at an address (host:port). The files
 * are read each time, since they expire.
 */
export const agentTunnel = (address: string, pki = PKI): Server =>
  createServer((client) => {
    const { hostname, port } = new URL(`tcp://${address}`);
    const read = (extension: string) =>
      readFileSync(join(pki, `apiserver-kubelet-client.${extension}`));
    client.on("error", () => client.destroy());
    try {
      const tls = { cert: read("crt"), key: read("key"), rejectUnauthorized: false };
      const socket = connect({
        host: hostname.replace(/^\[|\]$/g, ""),
        port: Number(port),
        ...KEEPALIVE,
      });
      joinSockets(client, connectTls({ socket, ...tls }));
    } catch (error) {
      client.destroy(error as Error);
    }
  });
