import type { Server } from "../server.ts";
import { type Detector, refuseUnsupported } from "./detector.ts";
import type { System } from "./system.ts";

const PORT = 4222;
const MAX_REPLICAS = 3;

/** Detects NATS, including installations from its official chart. */
export const nats: System = {
  name: "nats",
  title: "NATS",
  image: /^nats(-server)?$/,
  port: PORT,
  async propose(servers, detector) {
    const [server] = servers;
    if (!/\bjetstream\b|\s--?js\b/.test(server.configuration)) {
      refuseUnsupported("neither its arguments nor its ConfigMaps enable JetStream");
    }
    if (/--tls|\btls"?\s*:?\s*\{/.test(server.configuration)) {
      refuseUnsupported("the server uses TLS");
    }
    const addresses = await detector.addresses(servers, detector.port(server, PORT));
    return {
      workload: {
        nats: {
          servers: addresses,
          replicas: Math.min(servers.length, MAX_REPLICAS),
          ...findLogin(server, detector),
        },
      },
    };
  },
};

/**
 * Finds a token that the configuration takes from a variable, as in `token: $TOKEN` or
 * `--auth $(TOKEN)`.
 */
function findLogin(server: Server, detector: Detector): { token?: string } {
  const variable = /(?:\btoken"?\s*[:=]|--auth)[=\s]*\$\(?(\w+)/.exec(server.configuration)?.[1];
  const setting = variable && server.setting(variable);
  if (setting) return { token: detector.reference("token", setting) };
  if (/\b(authorization|accounts|operator)"?\s*[:={]|--(user|auth)\b/.test(server.configuration)) {
    refuseUnsupported("the server requires credentials other than a token from a variable");
  }
  detector.notes.push("Clients send no credentials, because the configuration requires none.");
  return {};
}
