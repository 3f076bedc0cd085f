import { Services } from "@flotilla/api";
import { withTimeout } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { NetworkError, OUTSIDE, type Server } from "../../network/pod-network.ts";
import type { Playground } from "../playground.ts";

const TIMEOUT_MS = 2000;

/**
 * Returns a URL at which a Service is reachable from outside the cluster.
 * @throws UsageError if there is none
 */
export async function urlOfService(
  playground: Playground,
  namespace: string,
  name: string,
): Promise<string> {
  const { spec } = await playground.apiClient().get(Services, name, { namespace });
  const port = spec?.ports?.find(({ nodePort }) => nodePort)?.nodePort;
  const node = playground.cluster.nodes.find(
    ({ facts, state }) => facts.role === "worker" && state === "running",
  );
  if (!port || !node) {
    throw new UsageError(
      `${name} is only reachable from outside with type NodePort and a running worker node`,
    );
  }
  return `http://${node.facts.address}:${port}/`;
}

/**
 * Sends a GET request from outside the cluster.
 * @throws Error unless the status is 200
 */
export const getFromOutside = ({ clock, cluster }: Playground, url: string): Promise<string> =>
  withTimeout(clock, TIMEOUT_MS, async (signal) => {
    const { hostname, port, pathname, search } = new URL(url);
    const timeout = new Promise<never>((_, reject) =>
      signal.addEventListener("abort", () => reject(signal.reason)),
    );
    const request = { method: "GET", path: `${pathname}${search}`, headers: {}, body: "" };
    const send = async ({ http }: Server, client: string) => {
      if (!http) throw new NetworkError("this server doesn't understand HTTP");
      return http(request, client);
    };
    const { status, body } = await Promise.race([
      cluster.pods.reach(OUTSIDE, hostname, Number(port || 80), send),
      timeout,
    ]);
    if (status !== 200) throw new Error(`HTTP ${status}`);
    return body.trim();
  });
