import { readFileSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Json } from "./api.ts";
import type { Side } from "./side.ts";

const API = "apis/metrics.k8s.io/v1beta1";
const APISERVICES = "apis/apiregistration.k8s.io/v1/apiservices";
const SERVICE = "api/v1/namespaces/default/services";
const NAME = "simulated-metrics";

/**
 * Takes the place of the metrics server on one side. All pods use what `usage` says, by the names
 * of their containers.
 */
export class MetricsServer {
  usage: Record<string, string> = {};
  private readonly side: Side;
  private readonly server: Server;

  private constructor(side: Side) {
    this.side = side;
    const file = (name: string) => readFileSync(join(side.dir, name));
    this.server = createServer(
      { cert: file("apiserver.crt"), key: file("apiserver.key") },
      (request, response) => {
        this.respond(request.url!).then(
          (body) =>
            response
              .writeHead(200, { "content-type": "application/json" })
              .end(JSON.stringify(body)),
          (error: Error) => response.writeHead(500).end(error.message),
        );
      },
    );
  }

  static async start(side: Side): Promise<MetricsServer> {
    const metrics = new MetricsServer(side);
    await new Promise<void>((resolve) => metrics.server.listen(0, "127.0.0.1", resolve));
    const { port } = metrics.server.address() as AddressInfo;
    await side.api.post(SERVICE, {
      metadata: { name: NAME },
      spec: { type: "ExternalName", externalName: "localhost" },
    });
    await side.api.post(APISERVICES, {
      metadata: { name: "v1beta1.metrics.k8s.io" },
      spec: {
        group: "metrics.k8s.io",
        version: "v1beta1",
        groupPriorityMinimum: 100,
        versionPriority: 100,
        insecureSkipTLSVerify: true,
        service: { namespace: "default", name: NAME, port },
      },
    });
    return metrics;
  }

  async stop(): Promise<void> {
    await this.side.api.remove(`${APISERVICES}/v1beta1.metrics.k8s.io`);
    await this.side.api.remove(`${SERVICE}/${NAME}`);
    this.server.close();
    this.server.closeAllConnections();
  }

  private async respond(url: string): Promise<Json> {
    const [, namespace, query = ""] = /\/namespaces\/([^/]+)\/pods(\?.*)?$/.exec(url) ?? [];
    if (namespace === undefined) {
      const pods = {
        name: "pods",
        singularName: "",
        namespaced: true,
        kind: "PodMetrics",
        verbs: ["get", "list"],
      };
      return {
        kind: "APIResourceList",
        apiVersion: "v1",
        groupVersion: "metrics.k8s.io/v1beta1",
        resources: [pods],
      };
    }

    const pods = await this.side.api.list(`api/v1/namespaces/${namespace}/pods${query}`);
    // The timestamp is in the future, because samples from before a pod was ready don't count.
    const timestamp = new Date(Date.now() + 3_600_000).toISOString().replace(/\.\d+/, "");
    const containers = Object.entries(this.usage).map(([name, cpu]) => ({
      name,
      usage: { cpu, memory: "10Mi" },
    }));
    const items = pods.map(({ metadata: { name, labels } }) => {
      return { metadata: { name, namespace, labels }, timestamp, window: "10s", containers };
    });
    return { kind: "PodMetricsList", apiVersion: API.slice("apis/".length), metadata: {}, items };
  }
}
