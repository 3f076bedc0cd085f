import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { ConnectionLimiter } from "@flotilla/base";
import { createCa, issue } from "@flotilla/pki";
import type { BaseDeps } from "@flotilla/process";
import { TEXT } from "../server/http.ts";

const EXPLANATION =
  "this is a hollow node: its containers have no processes, so there are no logs, commands, ports or metrics";

export interface HollowServerConfig {
  /** The InternalIP of all nodes. */
  address: string;
  /** The port to listen on. 0 lets the system choose a port. */
  port: number;
}

/**
 * Serves the kubelet port of all hollow nodes, so that `kubectl logs` and `exec` fail at once and
 * say why. Without an "upgrade" listener, Node.js answers requests for streams in the same way. The
 * response is the same for everyone, so nobody is authenticated, and the certificate is self-signed
 * like a kubelet's certificate.
 * @throws Error if the port is in use
 */
export async function startHollowServer(
  { clock, random }: BaseDeps,
  { address, port }: HollowServerConfig,
) {
  const env = { nowMs: clock.now(), random };
  const subject = { commonName: "hollow-nodes" };
  const pair = issue(
    createCa("hollow-nodes-ca", env),
    { subject, altNames: [address], usages: ["server"] },
    env,
  );

  const server = createServer(pair, (_, response) => {
    response
      .writeHead(400, {
        "Content-Type": TEXT,
        "Content-Length": EXPLANATION.length,
        Connection: "close",
      })
      .end(EXPLANATION);
  });
  new ConnectionLimiter(server, clock);

  await new Promise<void>((resolve, reject) =>
    server.once("error", reject).listen(port, address, resolve),
  );

  return {
    port: (server.address() as AddressInfo).port,
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}
