import { type Clock, raceAbort, withTimeout } from "@flotilla/base";
import type { Host } from "@flotilla/kubelet/core";
import {
  NetworkError,
  type PodEndpoint,
  type PodNetwork,
  type Server,
} from "../../network/pod-network.ts";

type ProbeClient = Omit<Host["probeClient"], "execSync">;

const unsupported = async (): Promise<never> => {
  throw new Error("the simulated containers run no processes");
};

/** The probe client for hollow containers, which can't be probed. */
export const NO_PROBE_CLIENT: ProbeClient = {
  httpGet: unsupported,
  tcpConnect: unsupported,
  checkHealth: unsupported,
};

/** Returns the kubelet's client for probes and lifecycle hooks. */
export function createProbeClient(
  clock: Clock,
  source: PodEndpoint,
  network: PodNetwork,
): ProbeClient {
  const withDeadline = async <T>(
    what: string,
    limit: number | AbortSignal,
    task: Promise<T>,
  ): Promise<T> => {
    try {
      return await (typeof limit === "number"
        ? withTimeout(clock, limit, (signal) => raceAbort(signal, task))
        : raceAbort(limit, task));
    } catch (error) {
      throw (error as Error).name === "TimeoutError"
        ? new Error(`${what}: context deadline exceeded`)
        : error;
    }
  };

  const connect = <T>(
    host: string,
    port: number,
    use: (server: Server, client: string) => T | Promise<T>,
  ): Promise<T> =>
    network.reach(source, host, port, use).catch((error: unknown) => {
      const why = error instanceof NetworkError ? error.message.toLowerCase() : String(error);
      throw new Error(`dial tcp ${host}:${port}: connect: ${why}`, { cause: error });
    });

  return {
    async httpGet({ scheme, host, port, path, headers }, limit) {
      const url = `${scheme}://${host}:${port}${path}`;
      const lower = Object.fromEntries(
        Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]),
      );
      const request = { method: "GET", path, headers: lower, body: "" };

      const pending = connect(host, port, (server, client) => {
        if (!server.http) throw new NetworkError("EOF");
        return server.http(request, client);
      });
      const failed = (error: Error) => Promise.reject(new Error(`Get "${url}": ${error.message}`));
      return withDeadline(`Get "${url}"`, limit, pending.catch(failed));
    },
    tcpConnect: (host, port, timeoutMs) =>
      withDeadline(
        `dial tcp ${host}:${port}`,
        timeoutMs,
        connect(host, port, () => {}),
      ),
    checkHealth: async () => {
      throw new Error("simulated containers do not support gRPC");
    },
  };
}
