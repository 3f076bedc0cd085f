import http, { type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import type http2 from "node:http2";
import https from "node:https";
import type { AddressInfo, Server } from "node:net";
import {
  BUILTIN_INGRESS_CONTROLLER,
  EndpointSlices,
  type Ingress,
  IngressClasses,
  Ingresses,
  type KubeObject,
  Secrets,
  Services,
} from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { until } from "@flotilla/testing";
import { realClock } from "@flotilla/testing/real-clock.ts";
import { createIngress } from "../app.ts";
import { createMetrics } from "../metrics.ts";

/** The request that a pod received, which it echoes as JSON. */
export interface Echo {
  pod: string;
  method: string;
  url: string;
  headers: IncomingHttpHeaders;
  body: string;
}

export interface Reply {
  code: number;
  headers: IncomingHttpHeaders;
  text: string;
  /** The pod's response, or an empty object if the proxy responded itself. */
  echo: Partial<Echo>;
}

export interface TestRequest {
  host?: string;
  path?: string;
  method?: string;
  headers?: Record<string, string>;
  body?: string;
  tls?: boolean;
  /** The port to connect to. It defaults to the port for Ingresses. */
  port?: number;
}

/** A proxy on free ports, with an API server in memory and pods that are small HTTP servers. */
export class IngressFixture {
  readonly api = new FakeApiClient(realClock);
  readonly log: string[] = [];
  private readonly servers: Server[] = [];
  readonly controller = createIngress(
    {
      clock: realClock,
      random: seededRandom(1),
      log: silentLogger,
      client: this.api,
      metrics: createMetrics(),
      accessLog: (line) => this.log.push(line),
    },
    {
      address: "127.0.0.1",
      ports: { http: 0, https: -1 },
      publishService: "kube-system/ingress",
      useForwardedHeaders: false,
    },
  );

  async start(): Promise<void> {
    this.api.seed(IngressClasses, {
      metadata: { name: "flotilla" },
      spec: { controller: BUILTIN_INGRESS_CONTROLLER },
    });
    const address = { type: "LoadBalancer", ports: [{ port: 80 }] };
    const status = { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } };
    this.api.seed(Services, {
      metadata: { name: "ingress", namespace: "kube-system" },
      spec: address,
      status,
    } as KubeObject);
    this.controller.start();
    await until(() => this.controller.ready());
  }

  async stop(): Promise<void> {
    await this.controller.stop();
    for (const server of this.servers) {
      server.close();
      if (server instanceof http.Server) server.closeAllConnections();
    }
  }

  /**
   * Creates a Service whose pods echo requests.
   * @returns the servers, in the order of the names
   */
  async service(
    name: string,
    pods: readonly string[] = [name],
    port: object = {},
  ): Promise<http.Server[]> {
    const servers = pods.map((pod) =>
      http.createServer((request, response) => void echo(pod, request, response)),
    );
    await this.serve(name, servers, port);
    return servers;
  }

  /** Creates a Service with these servers as its pods. */
  async serve(name: string, servers: readonly Server[], port: object = {}): Promise<void> {
    const numbers = await Promise.all(servers.map((server) => listen(server)));
    this.servers.push(...servers);
    const metadata = { name, namespace: "default" };
    this.api.seed(Services, { metadata, spec: { ports: [{ port: 80, ...port }] } } as KubeObject);
    for (const number of numbers) {
      this.api.seed(EndpointSlices, {
        metadata: {
          name: `${name}-${number}`,
          namespace: "default",
          labels: { "kubernetes.io/service-name": name },
        },
        addressType: "IPv4",
        ports: [{ name: "", port: number, protocol: "TCP" }],
        endpoints: [{ addresses: ["127.0.0.1"], conditions: { ready: true } }],
      } as KubeObject);
    }
  }

  secret(name: string, data: Record<string, string>): void {
    const encoded = Object.fromEntries(
      Object.entries(data).map(([key, value]) => [key, Buffer.from(value).toString("base64")]),
    );
    this.api.seed(Secrets, {
      metadata: { name, namespace: "default" },
      data: encoded,
    } as KubeObject);
  }

  /**
   * Creates an Ingress for one host.
   * @param paths the service of each path; "=/a" means the path type Exact
   */
  ingress(
    name: string,
    host: string,
    paths: Record<string, string>,
    annotations: Record<string, string> = {},
    spec: object = {},
  ): void {
    const prefixed = Object.entries(annotations).map(([key, value]) => [
      `nginx.ingress.kubernetes.io/${key}`,
      value,
    ]);
    const http = {
      paths: Object.entries(paths).map(([path, service]) => ({
        path: path.replace(/^=/, ""),
        pathType: path.startsWith("=") ? "Exact" : "Prefix",
        backend: { service: { name: service, port: { number: 80 } } },
      })),
    };
    this.api.seed(Ingresses, {
      metadata: { name, namespace: "default", annotations: Object.fromEntries(prefixed) },
      spec: { ingressClassName: "nginx", rules: [{ host: host || undefined, http }], ...spec },
    } as Ingress);
  }

  port(tls = false): number {
    return this.controller.getPort(tls ? -1 : 0);
  }

  async request({
    host = "web.test",
    path = "/",
    method = "GET",
    headers = {},
    body,
    tls = false,
    port = this.port(tls),
  }: TestRequest): Promise<Reply> {
    const options = {
      host: "127.0.0.1",
      port,
      path,
      method,
      headers: { host, ...headers },
      agent: false as const,
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const secure = { ...options, servername: host, rejectUnauthorized: false };
      const request = tls ? https.request(secure, resolve) : http.request(options, resolve);
      request.on("error", reject);
      request.end(body);
    });
    const text = await readText(response);
    const isEcho = response.headers["content-type"] === "application/json";
    return {
      code: response.statusCode!,
      headers: response.headers,
      text,
      echo: isEcho ? JSON.parse(text) : {},
    };
  }

  /**
   * Retries the request until the response is as expected, because the proxy picks up new objects
   * asynchronously.
   */
  async requestUntil(options: TestRequest, expected: (reply: Reply) => boolean): Promise<Reply> {
    let last: Reply | undefined;
    await until(async () => {
      last = await this.request(options);
      return expected(last);
    });
    return last!;
  }
}

export async function listen(server: Server | http2.Http2Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return (server.address() as AddressInfo).port;
}

async function readText(stream: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks).toString("utf8");
}

async function echo(
  pod: string,
  request: IncomingMessage,
  response: http.ServerResponse,
): Promise<void> {
  const body = await readText(request);
  const { method, url, headers } = request;
  response.writeHead(200, { "content-type": "application/json", "x-pod": pod });
  response.end(JSON.stringify({ pod, method, url, headers, body }));
}
