import { type Clock, raceAbort, withTimeout } from "@flotilla/base";
import type { Reach } from "@flotilla/kubelet/probes/handler.ts";
import { Code, RpcError } from "@flotilla/rpc";
import { ExecSyncResponse } from "@flotilla/rpc/cri";
import type { NodeContainers } from "../../containers/node-containers.ts";
import { NetworkError, type Place, type PodNetwork, type Server } from "../../network/pod-network.ts";
import { Input } from "../../shell/streams.ts";

const nobody = async (): Promise<never> => {
  throw new Error("the simulated containers run no processes");
};

/** For containers without programs. */
export const NO_REACH: Reach = { execSync: nobody, httpGet: nobody, tcpConnect: nobody, checkHealth: nobody };

/** How the kubelet of a node reaches its containers for probes. */
export function reachFrom(clock: Clock, place: Place, { network, containers }: { network: PodNetwork; containers: NodeContainers }): Reach {
  const within = async <T>(what: string, timeout_ms: number, work: Promise<T>): Promise<T> => {
    try {
      return await withTimeout(clock, timeout_ms, (signal) => raceAbort(signal, work));
    } catch (error) {
      throw (error as Error).name === "TimeoutError" ? new Error(`${what}: context deadline exceeded`) : error;
    }
  };
  const connect = <T>(host: string, port: number, use: (server: Server, client: string) => T | Promise<T>): Promise<T> =>
    network.reach(place, host, port, use).catch((error: unknown) => {
      const why = error instanceof NetworkError ? error.message.toLowerCase() : String(error);
      throw new Error(`dial tcp ${host}:${port}: connect: ${why}`, { cause: error });
    });
  return {
    async execSync(id, command, timeout_s) {
      const container = containers.find(id);
      if (!container) throw new RpcError(Code.NOT_FOUND, `an error occurred when try to find container "${id}": not found`);
      const why = container.whyNot(command[0]);
      if (why) throw new RpcError(Code.UNKNOWN, `failed to exec in container: ${why}`);
      let text = "";
      const output = { write: (more: string) => void (text += more) };
      const ended = container.start(command, { input: Input.of(""), output, errors: output }, (process) => {
        clock.setTimeout(() => process.end(137), timeout_s * 1000);
      });
      const exitCode = await withTimeout(clock, timeout_s * 1000, (signal) => raceAbort(signal, ended)).catch((error: Error) => {
        if (error.name !== "TimeoutError") throw error;
        throw new RpcError(Code.DEADLINE_EXCEEDED, "command timed out", {}, { cause: error });
      });
      return ExecSyncResponse.create({ stdout: Buffer.from(text), exitCode });
    },
    async httpGet({ scheme, host, port, path, headers }, timeout_ms) {
      const url = `${scheme}://${host}:${port}${path}`;
      const lower = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
      const request = { method: "GET", path, headers: lower, body: "" };
      const asked = connect(host, port, (server, client) => {
        if (!server.http) throw new NetworkError("EOF");
        return server.http(request, client);
      });
      const failed = (error: Error) => Promise.reject(new Error(`Get "${url}": ${error.message}`));
      return within(`Get "${url}"`, timeout_ms, asked.catch(failed));
    },
    tcpConnect: (host, port, timeout_ms) =>
      within(
        `dial tcp ${host}:${port}`,
        timeout_ms,
        connect(host, port, () => {}),
      ),
    checkHealth: async () => {
      throw new Error("simulated containers do not support gRPC");
    },
  };
}
