import { isIP, type Socket } from "node:net";
import { Ingresses, isNotFound, type ObjectMeta, type ResourceType, type Service, Services } from "@flotilla/api";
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
  serviceHosts,
  tcpPorts,
  type WantedService,
} from "@flotilla/cluster-spec/service-proxy/index.ts";
import { connectInside } from "@flotilla/forwarding/tunnel.ts";
import { endpointsOf } from "../access/index.ts";
import { Unreachable } from "./errors.ts";
import { Recent } from "./lookup-cache.ts";
import { type Front, findFront, frontsOf, Gateways, HttpRoutes } from "./routes.ts";

/** Leads to something in the cluster. */
export interface Way {
  /** The host whose certificate the other end shows, if it expects TLS. */
  tls?: string;
  /** The host for which the other end must be asked, if that isn't the one in the visitor's address. */
  host?: string;
  /** @throws Unreachable */
  connect(): Promise<Socket>;
  /** Says why there was a connection, but no answer of HTTP. */
  silence(): Promise<Unreachable>;
}

/** Finds out from the API where Services, Ingresses and Gateways answer. */
export class Directory {
  private readonly forwardSocket: string;
  private readonly client: () => ApiClient;
  private readonly recent: Recent;

  constructor(forwardSocket: string, client: () => ApiClient, clock: Clock) {
    this.forwardSocket = forwardSocket;
    this.client = client;
    this.recent = new Recent(clock);
  }

  /** @param secure whether the visitor speaks TLS @throws Unreachable */
  async service(wanted: WantedService, secure: boolean): Promise<Way> {
    const service = await this.find(wanted);
    const all = tcpPorts(service);
    const ports = all.filter(({ port }) => wanted.port === undefined || port === wanted.port);
    const named = wanted.part === undefined ? undefined : findPort(ports, wanted.part);
    const port = named ?? mainPort(ports, secure);
    const names = all.map(({ name, port }) => (name ? `${port} (${name})` : port)).join(", ") || "none";
    if (!port) throw new Unreachable(404, `Service "${wanted.name}" has no such TCP port. It has these: ${names}.`, [describe(service)]);
    if (named || wanted.part === undefined) return this.wayTo(service, port);
    const pods = await this.endpoints(service, port, wanted.part);
    if (pods.length > 0) return this.wayTo(service, port, wanted.part);
    const message = `Service "${wanted.name}" has no port and no ready pod "${wanted.part}". It has these ports: ${names}.`;
    throw new Unreachable(404, message, [describe(service)]);
  }

  /** An address of the cluster. */
  address(address: string): Way {
    const problem = (what: string) => new Unreachable(502, `${address} ${what}.`, ["kubectl get services,pods --all-namespaces -o wide"]);
    return {
      connect: () =>
        connectInside(this.forwardSocket, address).catch(() => {
          throw problem("refuses connections");
        }),
      silence: async () => problem("closed the connection without a response"),
    };
  }

  /** Returns who serves a host, or undefined if no Ingress or Gateway has it. @throws Unreachable */
  async front(host: string): Promise<Front | undefined> {
    return findFront(await this.fronts(), host);
  }

  /**
   * The way to the proxy that serves a host.
   * @param visit.isRenamed whether the visitor knows the host by another name, so that the proxy must be asked for this one
   */
  through(front: Front, { host, secure, isRenamed = false }: { host: string; secure: boolean; isRenamed?: boolean }): Way {
    const [kind, key = ""] = front.by.split(" ");
    const [namespace, name] = key.split("/");
    const look = [`kubectl describe ${kind} ${name} -n ${namespace}`];
    const isEncrypted = secure || !front.http || (isRenamed && front.isSecure);
    const port = isEncrypted ? front.https : front.http;
    const missing = new Unreachable(
      503,
      `The proxy for ${front.by} isn't responding yet. The first one takes a few seconds to start.`,
      look,
    );
    return {
      ...(isEncrypted && { tls: isIP(host) ? "" : host }),
      ...(isRenamed && { host }),
      connect: async () => {
        if (!front.address || !port) throw missing;
        return connectInside(this.forwardSocket, joinHostPort(front.address, port)).catch(() => {
          throw missing;
        });
      },
      silence: async () => missing,
    };
  }

  /** @throws Unreachable */
  fronts(): Promise<Front[]> {
    const answer = this.recent.get("fronts", async (signal) => {
      const list = async <T>(type: ResourceType<T>): Promise<T[]> => {
        try {
          return (await this.client().list(type, { resourceVersion: "0", signal })).items;
        } catch (error) {
          if (isNotFound(error)) return []; // somebody has removed the kinds of the Gateway API
          throw error;
        }
      };
      return frontsOf(...(await Promise.all([list(Ingresses), list(Gateways), list(HttpRoutes)])));
    });
    return answer.catch(noApi);
  }

  /** Lists everything that browsers can open. @throws Unreachable */
  async hosts(): Promise<{ name: string; host: string }[]> {
    const list = async (signal: AbortSignal) => (await this.client().list(Services, { resourceVersion: "0", signal })).items;
    const [fronts, services] = await Promise.all([this.fronts(), this.recent.get("services", list).catch(noApi)]);
    return [
      ...fronts.map(({ host, by }) => ({ name: by, host: browserHost(host) ?? "" })).filter(({ host }) => host !== ""),
      ...services.flatMap((service) => {
        const { namespace, name } = service.metadata;
        return serviceHosts(service).map((host) => ({ name: `service ${namespace}/${name}`, host }));
      }),
    ];
  }

  /** @throws Unreachable */
  async find({ namespace, name }: WantedService): Promise<Service> {
    const ask = (signal: AbortSignal) => this.client().get(Services, name, { namespace, signal });
    const service = await this.recent.get(`service ${namespace}/${name}`, ask, isNotFound).catch((error) => {
      if (!isNotFound(error)) return noApi();
      throw new Unreachable(
        404,
        `There is no Service "${name}" in the namespace "${namespace}".`,
        ["kubectl get services --all-namespaces", `kubectl expose deployment ${name} --port=80 -n ${namespace}`],
        { cause: error },
      );
    });
    const { externalName } = service.spec ?? {};
    if (service.spec?.type !== "ExternalName") return service;
    throw new Unreachable(502, `Service "${name}" is an ExternalName for ${externalName}. It has no endpoints in this cluster.`);
  }

  /**
   * Connections go to the Service's own address, so that its rules apply. If that doesn't answer, they go to the pods: the kube-proxy that
   * leads there may be down, or the Service may only serve clients on the same node.
   * @param pod only this pod
   */
  private wayTo(service: Service, port: PortOfService, pod?: string): Way {
    const { clusterIP } = service.spec ?? {};
    const own = pod || !clusterIP || clusterIP === "None" ? [] : [joinHostPort(clusterIP, port.port)];
    const { metadata } = service;
    const first = async (addresses: readonly string[]): Promise<Socket | undefined> => {
      for (const address of addresses) {
        // Whatever is wrong with this address, the next one is tried.
        const socket = await connectInside(this.forwardSocket, address).catch(() => undefined);
        if (socket) return socket;
      }
      return undefined;
    };
    const absent = () =>
      new Unreachable(503, `Service "${metadata.name}" has no pod that is ready.`, [
        `kubectl get pods -n ${metadata.namespace}${selectorOf(service)}`,
        describe(service),
      ]);
    return {
      ...(isTls(port) && { tls: `${metadata.name}.${metadata.namespace}.svc` }),
      connect: async () => {
        const direct = await first(own);
        if (direct) return direct;
        const pods = await this.endpoints(service, port, pod);
        if (pods.length === 0) throw absent();
        const socket = await first(pods);
        if (socket) return socket;
        const target = port.targetPort ?? port.port;
        throw new Unreachable(
          502,
          `The pods of Service "${metadata.name}" refuse connections to port ${target}. Is the application listening on that port, and do NetworkPolicies allow it?`,
          [describe(service), `kubectl logs -n ${metadata.namespace}${selectorOf(service)}`],
        );
      },
      silence: async () => {
        if ((await this.endpoints(service, port, pod)).length === 0) return absent();
        const why = isWeb(port) ? "Either the application has failed, or it doesn't speak HTTP" : "This port is usually not one for HTTP";
        return new Unreachable(502, `Service "${metadata.name}" closed the connection without a response. ${why}. For other protocols:`, [
          portForward(service, [port.port]),
        ]);
      },
    };
  }

  private endpoints({ metadata }: Service, port: PortOfService, hostname?: string): Promise<string[]> {
    const { namespace = "", name = "" } = metadata;
    const asked = { namespace, name, port: port.name ?? "", ...(hostname && { hostname }) };
    return this.recent
      .get(`endpoints ${Object.values(asked).join("/")}`, (signal) => endpointsOf(this.client(), asked, signal))
      .catch(() => []); // while the API is down in any way, the visitor gets the page for a Service without ready pods
  }
}

function noApi(): never {
  throw new Unreachable(503, "No API server is reachable, so this request can't be routed.", ["kubectl get nodes"]);
}

const describe = ({ metadata }: { metadata: ObjectMeta }): string => `kubectl describe service ${metadata.name} -n ${metadata.namespace}`;

const selectorOf = ({ spec }: Service): string => {
  const labels = Object.entries(spec?.selector ?? {}).map(([key, value]) => `${key}=${value}`);
  return labels.length > 0 ? ` -l ${labels.join(",")}` : "";
};
