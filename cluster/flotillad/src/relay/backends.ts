import type { Socket } from "node:net";
import { type BalancerSettings, Health } from "./health.ts";

export interface Backend {
  host: string;
  port: number;
}

/** What the load balancer knows about one API server. All of its frontends share this. */
export interface ApiServer extends Backend {
  health: Health;
  /** The connections to close if the server fails. */
  sessions: Set<Socket>;
}

export const createApiServer = (address: string, settings: BalancerSettings): ApiServer => ({
  ...parseBackend(address),
  health: new Health(settings),
  sessions: new Set(),
});

/**
 * Parses an address such as "172.30.0.11:6443".
 * @throws Error if it has another form
 */
export function parseBackend(text: string): Backend {
  const at = text.lastIndexOf(":");
  const port = Number(text.slice(at + 1));
  if (at < 1 || !Number.isInteger(port) || port < 1 || port > 65535) {
    throw new Error(`"${text}" is not host:port`);
  }
  return { host: text.slice(0, at).replace(/^\[|\]$/g, ""), port };
}
