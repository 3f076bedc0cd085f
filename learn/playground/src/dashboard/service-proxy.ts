import { isNotFound, Services } from "@flotilla/api";
import { isProgrammingError } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import {
  findPort,
  localService,
  mainPort,
  normalizeHost,
  tcpPorts,
} from "@flotilla/cluster-spec/service-proxy/index.ts";
import { runInline } from "@flotilla/etcd/virtual";
import {
  type HttpRequest,
  type HttpResponse,
  NetworkError,
  OUTSIDE,
} from "../network/pod-network.ts";
import type { BrowserCluster } from "../nodes/cluster.ts";

export const SERVICES_PORT = 7080;

const failure = (status: number, text: string): HttpResponse => ({
  status,
  headers: { "content-type": "text/plain" },
  body: `${text}\n`,
});

/**
 * Serves each Service at http://NAME.NAMESPACE.svc.localhost:7080 on the simulated host, as
 * flotillad does on a real one.
 */
export function startServiceProxy({ pods, nodes }: BrowserCluster, api: ApiClient): void {
  const forward = async (request: HttpRequest): Promise<HttpResponse> => {
    const target = localService(normalizeHost(request.headers["host"]));
    if (!target) {
      return failure(
        404,
        `The playground has no Ingress controller. Services are at http://NAME.NAMESPACE.svc.localhost:${SERVICES_PORT}/`,
      );
    }

    const { namespace, name, portOrPod } = target;
    const service = await api.get(Services, name, { namespace });
    const ports = tcpPorts(service);
    const port = (
      portOrPod === undefined ? mainPort(ports, { secure: false }) : findPort(ports, portOrPod)
    )?.port;
    const address = service.spec?.clusterIP;
    if (!port || !address || address === "None") {
      return failure(502, `Service ${namespace}/${name} has no cluster IP or no such TCP port`);
    }

    const node = nodes.findLast(({ state }) => state === "running")?.facts;
    if (!node) return failure(502, "No node is running");
    return pods.reach(
      { address: node.address, node: node.name, enter: runInline },
      address,
      port,
      (server, client) => {
        if (!server.http) throw new NetworkError("Connection reset by peer");
        return server.http(request, client);
      },
    );
  };

  pods.listen(OUTSIDE, SERVICES_PORT, {
    http: (request) =>
      forward(request).catch((error: unknown) => {
        if (error instanceof NetworkError) {
          return failure(
            502,
            `Can't reach the Service: ${error.message}. Does it have ready endpoints?`,
          );
        }
        if (isProgrammingError(error) || !(error instanceof Error)) throw error;
        return failure(isNotFound(error) ? 404 : 502, error.message);
      }),
  });
}
