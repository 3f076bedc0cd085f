import { isIP } from "node:net";
import { familyOf, joinHostPort, parseCidr, parseIp, rangeIncludes } from "@flotilla/base";
import { allRangesOf, gatewayOf, hostAddressOf, type Network } from "@flotilla/cluster-spec";
import { clusterService, isLocal, localService, renamedHost, shortService } from "@flotilla/cluster-spec/service-proxy/index.ts";
import { Unreachable } from "./errors.ts";
import type { Directory, Way } from "./resolver.ts";

const HTTPS = 443;

/**
 * Decides where a name leads. Only names and addresses of the cluster lead anywhere: otherwise a web site could give its own name the
 * address 127.0.0.1, and then read what the cluster answers to that name (DNS rebinding).
 */
export class Router {
  private readonly directory: Directory;
  private readonly network: () => Network;

  constructor(directory: Directory, network: () => Network) {
    this.directory = directory;
    this.network = network;
  }

  /** For browsers: what the host in an address leads to. Undefined stands for the start page. @throws Unreachable */
  async visit(host: string, secure: boolean): Promise<Way | undefined> {
    const service = localService(host);
    if (service) return this.directory.service(service, secure);
    const renamed = renamedHost(host);
    const real = renamed ?? host;
    const front = await this.directory.front(real);
    if (front && renamed && secure) throw new Unreachable(404, `This host only has http. Its certificate is for "${real}".`);
    if (front && (front.host !== "" || isLocal(host)))
      return this.directory.through(front, { host: real, secure, isRenamed: real !== host });
    if (host === "localhost" || isIP(host)) return undefined;
    if (!isLocal(host)) {
      throw new Unreachable(
        403,
        `This port doesn't serve "${host}". It serves hosts of Ingresses and Gateways, and Services by these names:`,
        ["http://SERVICE.NAMESPACE.svc.localhost", "http://PORT.SERVICE.NAMESPACE.svc.localhost"],
      );
    }
    throw new Unreachable(404, `No Ingress or Gateway serves "${real}".`, [
      `kubectl create ingress web --rule='${real}/*=SERVICE:80'`,
      "kubectl get ingress --all-namespaces",
    ]);
  }

  /** For clients that use this port as a proxy: what an address in the cluster leads to. @throws Unreachable */
  async reach(host: string, port: number): Promise<Way> {
    const secure = port === HTTPS;
    if (isIP(host)) {
      if (this.isInside(host)) return this.directory.address(joinHostPort(host, port));
      throw outside(host);
    }
    const service = clusterService(host);
    if (service) return this.directory.service({ ...service, port }, secure);
    const front = await this.directory.front(host);
    if (front && (front.host !== "" || isLocal(host))) return this.directory.through(front, { host, secure });
    const short = shortService(host);
    if (short) return this.directory.service({ ...short, port }, secure);
    throw outside(host);
  }

  /** Whether a web site belongs to this machine or the cluster. Anybody can serve one at an IP address, unless it is a loopback address. */
  async isOwn(site: string): Promise<boolean> {
    if (isIP(site)) return site === "::1" || (familyOf(site) === "IPv4" && site.startsWith("127."));
    if (isLocal(site) || clusterService(site)) return true;
    return site !== "" && Boolean((await this.directory.front(site))?.host);
  }

  /** Whether an address belongs to a pod, a Service or a machine. The host has an address among the machines, too. */
  isInside(address: string): boolean {
    const network = this.network();
    const ip = parseIp(address);
    const isHost = [gatewayOf, hostAddressOf].some((find) => find(network, familyOf(address)) === address);
    return ip !== undefined && !isHost && allRangesOf(network).some((range) => rangeIncludes(parseCidr(range)!, ip));
  }
}

const outside = (host: string): Unreachable =>
  new Unreachable(403, `"${host}" isn't in this cluster, and this port doesn't proxy to other hosts.`);
