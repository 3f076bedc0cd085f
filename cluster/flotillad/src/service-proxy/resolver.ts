import { isIP, type Socket } from "node:net";
import {
  Ingresses,
  isNotFound,
  type ObjectMeta,
  type ResourceType,
  type Service,
  Services,
} from "@flotilla/api";
import { Gateways, HttpRoutes } from "@flotilla/api/gateway-api.ts";
import { isHollowPodAddress } from "@flotilla/api/hollow.ts";
import { type Clock, joinHostPort } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import {
  browserHost,
  findPort,
  isTls,
  isWeb,
  mainPort,
  type PortOfService,
  portForward,
  type ServiceRef,
  serviceHosts,
  tcpPorts,
} from "@flotilla/cluster-spec/service-proxy/index.ts";
import { connectInside } from "@flotilla/forwarding/tunnel.ts";
import { findEndpoints } from "../access/index.ts";
import { ProxyError } from "./errors.ts";
import { LookupCache } from "./lookup-cache.ts";
import { buildHostRoutes, findHostRoute, type HostRoute } from "./routes.ts";

/** A backend in the cluster. */
export interface Backend {
  /** The TLS server name, if the backend expects TLS. */
  tls?: string;
  /** The Host header to send, if it differs from the client's. */
  host?: string;
  /**
   * Opens a connection to the backend.
   * @throws ProxyError
   */
  connect(): Promise<Socket>;
  /** Returns the error for a connection that was accepted but gave no HTTP response. */
  noResponseError(): Promise<ProxyError>;
}

/** Resolves Services, Ingresses and Gateways to backends through the API. */
export class Resolver {
  private readonly forwardSocket: string;
  private readonly client: () => ApiClient;
  private readonly cache: LookupCache;

  constructor(forwardSocket: string, client: () => ApiClient, clock: Clock) {
    this.forwardSocket = forwardSocket;
    this.client = client;
    this.cache = new LookupCache(clock);
  }

  /**
   * Returns the backend for a Service.
   * @param secure whether the client uses TLS
   * @throws ProxyError
   */
  async service(ref: ServiceRef, secure: boolean): Promise<Backend> {
    const service = await this.find(ref);
    const all = tcpPorts(service);
    const ports = all.filter(({ port }) => ref.port === undefined || port === ref.port);
    const named = ref.portOrPod === undefined ? undefined : findPort(ports, ref.portOrPod);
    const port = named ?? mainPort(ports, { secure });
    const names =
      all.map(({ name, port }) => (name ? `${port} (${name})` : port)).join(", ") || "none";
    if (!port) {
      throw new ProxyError(
        404,
        `Service "${ref.name}" has no such TCP port. It has these: ${names}.`,
        [describe(service)],
      );
    }
    if (named || ref.portOrPod === undefined) return this.serviceBackend(service, port);
    const pods = await this.endpoints(service, port, ref.portOrPod);
    if (pods.length > 0) return this.serviceBackend(service, port, ref.portOrPod);
    const message = `Service "${ref.name}" has no port and no ready pod "${ref.portOrPod}". It has these ports: ${names}.`;
    throw new ProxyError(404, message, [describe(service)]);
  }

  /** Returns the backend for an address (host:port) in the cluster. */
  address(address: string): Backend {
    const problem = (what: string) =>
      new ProxyError(502, `${address} ${what}.`, [
        "kubectl get services,pods --all-namespaces -o wide",
      ]);
    return {
      connect: () =>
        connectInside(this.forwardSocket, address).catch(() => {
          throw problem("refuses connections");
        }),
      noResponseError: async () => problem("closed the connection without a response"),
    };
  }

  /**
   * Returns the route for a host, or undefined if no Ingress or Gateway serves it.
   * @throws ProxyError
   */
  async route(host: string): Promise<HostRoute | undefined> {
    return findHostRoute(await this.hostRoutes(), host);
  }

  /**
   * Returns the Ingress or Gateway proxy that serves a host.
   * @param options.isRenamed whether the client used an alias, so that the Host header must be
   *   rewritten
   */
  routeBackend(
    route: HostRoute,
    { host, secure, isRenamed = false }: { host: string; secure: boolean; isRenamed?: boolean },
  ): Backend {
    const [kind, key = ""] = route.source.split(" ");
    const [namespace, name] = key.split("/");
    const commands = [`kubectl describe ${kind} ${name} -n ${namespace}`];
    const isEncrypted = secure || !route.http || (isRenamed && route.isSecure);
    const port = isEncrypted ? route.https : route.http;
    const missing = new ProxyError(
      503,
      `The proxy for ${route.source} isn't responding yet. The first one takes a few seconds to start.`,
      commands,
    );
    return {
      ...(isEncrypted && { tls: isIP(host) ? "" : host }),
      ...(isRenamed && { host }),
      connect: async () => {
        if (!route.address || !port) throw missing;
        return connectInside(this.forwardSocket, joinHostPort(route.address, port)).catch(() => {
          throw missing;
        });
      },
      noResponseError: async () => missing,
    };
  }

  /**
   * Returns the routes of all Ingresses and HTTPRoutes.
   * @throws ProxyError
   */
  hostRoutes(): Promise<HostRoute[]> {
    const result = this.cache.get("routes", async (signal) => {
      const list = async <T>(type: ResourceType<T>): Promise<T[]> => {
        try {
          return (await this.client().list(type, { resourceVersion: "0", signal })).items;
        } catch (error) {
          if (isNotFound(error)) return []; // the Gateway API CRDs were removed
          throw error;
        }
      };
      return buildHostRoutes(
        ...(await Promise.all([list(Ingresses), list(Gateways), list(HttpRoutes)])),
      );
    });
    return result.catch(noApi);
  }

  /**
   * Lists the hosts that browsers can open.
   * @throws ProxyError
   */
  async hosts(): Promise<{ name: string; host: string }[]> {
    const list = async (signal: AbortSignal) =>
      (await this.client().list(Services, { resourceVersion: "0", signal })).items;
    const [hostRoutes, services] = await Promise.all([
      this.hostRoutes(),
      this.cache.get("services", list).catch(noApi),
    ]);
    return [
      ...hostRoutes
        .map(({ host, source }) => ({ name: source, host: browserHost(host) ?? "" }))
        .filter(({ host }) => host !== ""),
      ...services.flatMap((service) => {
        const { namespace, name } = service.metadata;
        return serviceHosts(service).map((host) => ({
          name: `service ${namespace}/${name}`,
          host,
        }));
      }),
    ];
  }

  /**
   * Reads a Service through the cache.
   * @throws ProxyError
   */
  async find({ namespace, name }: ServiceRef): Promise<Service> {
    const load = (signal: AbortSignal) => this.client().get(Services, name, { namespace, signal });
    const service = await this.cache
      .get(`service ${namespace}/${name}`, load, isNotFound)
      .catch((error) => {
        if (!isNotFound(error)) return noApi();
        throw new ProxyError(
          404,
          `There is no Service "${name}" in the namespace "${namespace}".`,
          [
            "kubectl get services --all-namespaces",
            `kubectl expose deployment ${name} --port=80 -n ${namespace}`,
          ],
          { cause: error },
        );
      });
    const { externalName } = service.spec ?? {};
    if (service.spec?.type !== "ExternalName") return service;
    throw new ProxyError(
      502,
      `Service "${name}" is an ExternalName for ${externalName}. It has no endpoints in this cluster.`,
    );
  }

  /**
   * Connects to the cluster IP, so that the Service's rules apply. If that fails, connects to the
   * pods directly: kube-proxy may be down, or the Service may only serve node-local clients.
   * @param pod only this pod
   */
  private serviceBackend(service: Service, port: PortOfService, pod?: string): Backend {
    const { clusterIP } = service.spec ?? {};
    const clusterAddresses =
      pod || !clusterIP || clusterIP === "None" ? [] : [joinHostPort(clusterIP, port.port)];
    const { metadata } = service;

    const first = async (addresses: readonly string[]): Promise<Socket | undefined> => {
      for (const address of addresses) {
        // On any error, try the next address.
        const socket = await connectInside(this.forwardSocket, address).catch(() => undefined);
        if (socket) return socket;
      }
      return undefined;
    };

    const noReadyPods = () =>
      new ProxyError(503, `Service "${metadata.name}" has no pod that is ready.`, [
        `kubectl get pods -n ${metadata.namespace}${formatSelectorFlag(service)}`,
        describe(service),
      ]);
    const onlyHollowPods = () =>
      new ProxyError(
        502,
        `The pods of Service "${metadata.name}" are on hollow nodes, where containers have no processes.`,
        [`kubectl get pods -o wide -n ${metadata.namespace}${formatSelectorFlag(service)}`],
      );

    return {
      ...(isTls(port) && { tls: `${metadata.name}.${metadata.namespace}.svc` }),
      connect: async () => {
        const direct = await first(clusterAddresses);
        if (direct) return direct;

        const pods = await this.endpoints(service, port, pod);
        if (pods.length === 0) throw noReadyPods();
        if (pods.every(isHollowPodAddress)) throw onlyHollowPods();

        const socket = await first(pods);
        if (socket) return socket;

        const target = port.targetPort ?? port.port;
        throw new ProxyError(
          502,
          `The pods of Service "${metadata.name}" refuse connections to port ${target}. Is the application listening on that port, and do NetworkPolicies allow it?`,
          [
            describe(service),
            `kubectl logs -n ${metadata.namespace}${formatSelectorFlag(service)}`,
          ],
        );
      },
      noResponseError: async () => {
        const pods = await this.endpoints(service, port, pod);
        if (pods.length === 0) return noReadyPods();
        if (pods.every(isHollowPodAddress)) return onlyHollowPods();

        const why = isWeb(port)
          ? "Either the application has failed, or it doesn't speak HTTP"
          : "This port is usually not one for HTTP";
        return new ProxyError(
          502,
          `Service "${metadata.name}" closed the connection without a response. ${why}. For other protocols:`,
          [portForward(service, [port.port])],
        );
      },
    };
  }

  private endpoints(
    { metadata }: Service,
    port: PortOfService,
    hostname?: string,
  ): Promise<string[]> {
    const { namespace = "", name = "" } = metadata;
    const selector = { namespace, name, port: port.name ?? "", ...(hostname && { hostname }) };
    return this.cache
      .get(`endpoints ${Object.values(selector).join("/")}`, (signal) =>
        findEndpoints(this.client(), selector, signal),
      )
      .catch(() => []); // on any API error, the client gets the page for a Service without ready pods
  }
}

function noApi(): never {
  throw new ProxyError(503, "No API server is reachable, so this request can't be routed.", [
    "kubectl get nodes",
  ]);
}

const describe = ({ metadata }: { metadata: ObjectMeta }): string =>
  `kubectl describe service ${metadata.name} -n ${metadata.namespace}`;

const formatSelectorFlag = ({ spec }: Service): string => {
  const labels = Object.entries(spec?.selector ?? {}).map(([key, value]) => `${key}=${value}`);
  return labels.length > 0 ? ` -l ${labels.join(",")}` : "";
};
