import { WRITES } from "../../model/data-store.ts";
import { type Detector, UntestableError } from "../detector.ts";
import type { Server } from "../server.ts";
import type { System } from "./system.ts";

const PORT = 4222;
const MAX_REPLICAS = 3;

/** Detects NATS, including installations from its official chart. */
export const nats: System = {
  name: "nats",
  title: "NATS",
  image: /^nats(-server)?$/,
  program: /\bnats-server\b/,
  port: PORT,
  propose(servers, detector) {
    const [server] = servers;
    if (!/\bjetstream\b|\s--?js\b/.test(server.configuration)) {
      throw new UntestableError("neither its arguments nor its ConfigMaps enable JetStream");
    }
    if (/--tls|\btls"?\s*:?\s*\{/.test(server.configuration)) {
      throw new UntestableError("the server uses TLS");
    }
    const addresses = detector.listAddresses(servers, detector.findPort(server, PORT));
    return {
      client: {
        nats: {
          servers: addresses,
          replicas: Math.min(servers.length, MAX_REPLICAS),
          ...findLogin(server, detector),
        },
      },
      primary: servers.length > 1 ? { leaderOf: WRITES } : undefined,
      weaknesses: /\bsync(_interval)?"?\s*[:=]\s*"?always/.test(server.configuration)
        ? []
        : [
            {
              place: "pageCache",
              text: "the manifests don't set JetStream's sync_interval, and its default of two minutes permits that",
              advice: "Set sync_interval: always in the block jetstream, which needs NATS 2.10.",
            },
          ],
    };
  },
};

/**
 * Finds a token that the configuration takes from a variable, as in `token: $TOKEN` or
 * `--auth $(TOKEN)`.
 */
function findLogin(server: Server, detector: Detector): { token?: string } {
  const variable = /(?:\btoken"?\s*[:=]|--auth)[=\s]*\$\(?(\w+)/.exec(server.configuration)?.[1];
  const { password: secret } = detector.given;
  const setting = secret ? { variable: "", secret } : variable && server.setting(variable);
  if (setting) return { token: detector.refer("token", setting) };
  if (/\b(authorization|accounts|operator)"?\s*[:={]|--(user|auth)\b/.test(server.configuration)) {
    throw new UntestableError("the server requires credentials other than a token from a variable");
  }
  return {};
}
