import { apiError } from "@flotilla/api";
import {
  containerLogsHandler,
  errorResponse,
  findRoute,
  findRunning,
  type HandlerRequest,
  type Kubelet,
  type Route,
  respond,
  respondJson,
  TEXT,
} from "@flotilla/kubelet/core";
import type { SimulatedRuntime } from "@flotilla/kubelet/simulated";
import { type CommandClient, exitStatus } from "@flotilla/streaming";
import { attachTo, runFor } from "../../containers/exec.ts";
import type { NodeContainers } from "../../containers/node-containers.ts";
import type { FakeResponse } from "../../virtual/http.ts";
import type { SimProcess } from "../../virtual/process.ts";
import type { KubeletServer } from "./kubelet-server.ts";

const GET = ["GET"];
const COMMANDS = ["exec", "attach"].map(
  (kind): Route => ({ methods: GET, path: `/${kind}/:namespace/:pod/:container` }),
);

/**
 * Serves the kubelet endpoints that the API server calls: logs, exec, attach and the stats summary.
 */
export function kubeletServer(
  process: SimProcess,
  { components }: Kubelet,
  runtime: SimulatedRuntime,
  containers: NodeContainers,
): KubeletServer {
  const logs = containerLogsHandler(components, components.workerDeps.host.files.streamLog);

  const routes: Route[] = [
    { methods: GET, path: "/containerLogs/:namespace/:pod/:container", handler: logs },
    {
      methods: GET,
      path: "/stats/summary",
      handler: async (_, response) => respondJson(response, buildStatsSummary(runtime)),
    },
    {
      methods: GET,
      path: "/healthz",
      handler: async (_, response) => respond(response, TEXT, "ok"),
    },
  ];

  const read = (url: string, routes: readonly Route[]) => {
    const [path = "", query] = url.split("?");
    return { ...findRoute(routes, "GET", path), path, query: new URLSearchParams(query) };
  };

  const request = async (url: string, response: FakeResponse) => {
    const closed = new AbortController();
    response.on("close", () => closed.abort());
    try {
      const { route, ...found } = read(url, routes);
      // These handlers only use members that the fakes implement.
      const pending = { ...found, signal: closed.signal } as unknown as HandlerRequest;
      // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
      await route.handler!(pending, response as any);
    } catch (error) {
      const { code, text } = errorResponse(error);
      response.writeHead(code, { "content-type": TEXT }).end(text);
    }
  };

  const command = async (url: string, client: CommandClient) => {
    try {
      const { route, params, query } = read(url, COMMANDS);
      const { id } = await findRunning(components, params);
      if (route === COMMANDS[1]) return attachTo(containers, id, client);

      const container = containers.find(id)!;
      const argv = query.getAll("command");
      const why = container.startError(argv[0]);
      if (why) {
        return client.finish(
          apiError("InternalError", `failed to create task for container: ${why}`).status,
        );
      }
      client.finish(exitStatus(await runFor(client, container, argv, query.get("tty") === "1")));
    } catch (error) {
      client.finish(
        apiError("InternalError", `unable to upgrade connection: ${errorResponse(error).text}`)
          .status,
      );
    }
  };

  return {
    process,
    request: (url, response) => void request(url, response),
    command: (url, client) => void command(url, client),
  };
}

/** The resource usage of a node without pods. */
const SYSTEM = { cores: 0.05, memoryBytes: 300 << 20 };
const NANO = 1e9;

/** Returns the kubelet's /stats/summary. */
export function buildStatsSummary(runtime: SimulatedRuntime) {
  const usage = (cores: number, memoryBytes: number) => ({
    cpu: { usageNanoCores: Math.max(1, Math.round(cores * NANO)) },
    memory: { workingSetBytes: memoryBytes },
  });

  const pods = [...runtime.sandboxes.values()]
    .filter(({ isReady }) => isReady)
    .map(({ pod: { name, namespace, uid } }) => ({
      podRef: { name, namespace },
      containers: runtime
        .listPodContainers((pod) => pod.uid === uid)
        .map(({ name, state }) =>
          state.kind === "running" ? { name, ...state.task.usage() } : undefined,
        )
        .filter((container) => container !== undefined),
    }));

  const all = [SYSTEM, ...pods.flatMap((pod) => pod.containers)];
  const sum = (of: "cores" | "memoryBytes") => all.reduce((sum, each) => sum + each[of], 0);
  return {
    node: usage(sum("cores"), sum("memoryBytes")),
    pods: pods.map((pod) => ({
      ...pod,
      containers: pod.containers.map(({ name, cores, memoryBytes }) => ({
        name,
        ...usage(cores, memoryBytes),
      })),
    })),
  };
}
