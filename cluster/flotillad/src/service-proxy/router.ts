import { isIP } from "node:net";
import { getIpFamily, joinHostPort, parseCidr, parseIp, rangeIncludes } from "@flotilla/base";
import { getGateway, getHostAddress, listAllRanges, type Network } from "@flotilla/cluster-spec";
import {
  clusterService,
  isLocal,
  localService,
  renamedHost,
  shortService,
} from "@flotilla/cluster-spec/service-proxy/index.ts";
import { ProxyError } from "./errors.ts";
import type { Backend, Resolver } from "./resolver.ts";

const HTTPS = 443;

/**
 * Routes hostnames to backends. Only the cluster's own names and addresses are routed: otherwise a
 * website could point its name at 127.0.0.1 and read the cluster's responses (DNS rebinding).
 */
export class Router {
  private readonly resolver: Resolver;
  private readonly network: () => Network;

  constructor(resolver: Resolver, network: () => Network) {
    this.resolver = resolver;
    this.network = network;
  }

  /**
   * Routes a reverse proxy request by its host. Returns undefined for the index page.
   * @throws ProxyError
   */
  async routeByHost(host: string, { secure }: { secure: boolean }): Promise<Backend | undefined> {
    const service = localService(host);
    if (service) return this.resolver.service(service, secure);
    const renamed = renamedHost(host);
    const real = renamed ?? host;
    const route = await this.resolver.route(real);
    if (route && renamed && secure) {
      throw new ProxyError(404, `This host only has http. Its certificate is for "${real}".`);
    }
    if (route && (route.host !== "" || isLocal(host))) {
      return this.resolver.routeBackend(route, { host: real, secure, isRenamed: real !== host });
    }
    if (host === "localhost" || isIP(host)) return undefined;
    if (!isLocal(host)) {
      throw new ProxyError(
        403,
        `This port doesn't serve "${host}". It serves hosts of Ingresses and Gateways, and Services by these names:`,
        ["http://SERVICE.NAMESPACE.svc.localhost", "http://PORT.SERVICE.NAMESPACE.svc.localhost"],
      );
    }
    throw new ProxyError(404, `No Ingress or Gateway serves "${real}".`, [
      `kubectl create ingress web --rule='${real}/*=SERVICE:80'`,
      "kubectl get ingress --all-namespaces",
    ]);
  }

  /**
   * Routes a forward proxy request to an address in the cluster.
   * @throws ProxyError
   */
  async routeForward(host: string, port: number): Promise<Backend> {
    const secure = port === HTTPS;
    if (isIP(host)) {
      if (this.isClusterAddress(host)) return this.resolver.address(joinHostPort(host, port));
      throw outside(host);
    }
    const service = clusterService(host);
    if (service) return this.resolver.service({ ...service, port }, secure);
    const route = await this.resolver.route(host);
    if (route && (route.host !== "" || isLocal(host))) {
      return this.resolver.routeBackend(route, { host, secure });
    }
    const short = shortService(host);
    if (short) return this.resolver.service({ ...short, port }, secure);
    throw outside(host);
  }

  /**
   * Returns whether a site's pages may use a host. Pages from this machine or from the cluster may
   * use any host. The host of an Ingress may also be a real website, so it only gets other such
   * hosts, which lead here only if their DNS records or the user's settings say so.
   */
  async isTrustedSite(site: string, host: string): Promise<boolean> {
    if (isIP(site)) {
      return site === "::1" || (getIpFamily(site) === "IPv4" && site.startsWith("127."));
    }
    if (isLocal(site) || clusterService(site)) return true;

    const hasRoute = async (name: string) =>
      name !== "" && Boolean((await this.resolver.route(name))?.host);
    return !isLocal(host) && (await hasRoute(site)) && (await hasRoute(host));
  }

  /**
   * Returns whether an address belongs to a pod, a Service or a node. The host's own addresses in
   * the node subnet are excluded.
   */
  isClusterAddress(address: string): boolean {
    const network = this.network();
    const ip = parseIp(address);
    const isHost = [getGateway, getHostAddress].some(
      (find) => find(network, getIpFamily(address)) === address,
    );
    return (
      ip !== undefined &&
      !isHost &&
      listAllRanges(network).some((range) => rangeIncludes(parseCidr(range)!, ip))
    );
  }
}

const outside = (host: string): ProxyError =>
  new ProxyError(
    403,
    `"${host}" isn't in this cluster, and this port doesn't proxy to other hosts.`,
  );
