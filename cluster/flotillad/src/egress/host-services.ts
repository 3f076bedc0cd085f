import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec, Layout } from "@flotilla/cluster-spec";
import { dialDirectly, serveDial } from "@flotilla/oci";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { publishLoadBalancers } from "../access/index.ts";
import { type RegistryAccess, withClusterNoProxy } from "../config/index.ts";
import { serveHostDns } from "./host-dns.ts";
import { openMirror } from "./registry-mirror.ts";

interface Ports {
  clock: Clock;
  random: Random;
  log: Logger;
  registries: RegistryAccess;
}

/**
 * What flotillad itself does for a running cluster: it resolves names and connects to registries outside of the cluster, and
 * tells the relay for which Services it is the load balancer.
 */
export class HostServices {
  private readonly layout: Layout;
  private readonly ports: Ports;
  private running: { close(): void }[] = [];

  constructor(layout: Layout, ports: Ports) {
    this.layout = layout;
    this.ports = ports;
  }

  /**
   * Does nothing if the services run already.
   * @param hostAddress where machines and pods reach the host
   */
  async open({ network, runtime, cloud }: ClusterSpec, client: ApiClient, hostAddress: string): Promise<void> {
    if (this.running.length > 0) return;
    const { layout, ports } = this;
    try {
      this.running.push(await serveHostDns(layout.dnsSocket, ports.clock, hostAddress));
      const dial = serveDial(dialDirectly(withClusterNoProxy(network, ports.registries.proxies)));
      this.running.push(dial);
      await listenUnix(dial, layout.registrySocket);
      if (runtime === "containerd") this.running.push(await openMirror(layout, ports.registries));
      if (cloud) return; // it tells the relay itself for which load balancers it is there
      const balancers = publishLoadBalancers(ports, client, layout.servicesSocket, network);
      this.running.push({ close: () => balancers.stop() });
    } catch (error) {
      this.close();
      throw error;
    }
  }

  close(): void {
    for (const service of this.running) service.close();
    this.running = [];
  }
}
