import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec, Layout } from "@flotilla/cluster-spec";
import { serveDial } from "@flotilla/oci";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { publishLoadBalancers } from "../access/index.ts";
import { dialRegistries, type RegistryAccess, withClusterNoProxy } from "../config/index.ts";
import { serveHostDns } from "./host-dns.ts";
import { openMirror } from "./registry-mirror.ts";

interface HostServicesDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  registries: RegistryAccess;
}

/**
 * The services that flotillad itself provides to a running cluster: it resolves external names,
 * dials registries, and sends the rules for LoadBalancer Services to the relay.
 */
export class HostServices {
  private readonly layout: Layout;
  private readonly deps: HostServicesDeps;
  private running: { close(): void }[] = [];

  constructor(layout: Layout, deps: HostServicesDeps) {
    this.layout = layout;
    this.deps = deps;
  }

  /**
   * Does nothing if the services are already running.
   * @param hostAddress the address at which nodes and pods reach the host
   */
  async open(
    { network, runtime, cloud }: ClusterSpec,
    client: ApiClient,
    hostAddress: string,
  ): Promise<void> {
    if (this.running.length > 0) return;
    const { layout, deps } = this;
    try {
      this.running.push(await serveHostDns(layout.dnsSocket, deps.clock, hostAddress));
      const dial = serveDial(
        dialRegistries({
          ...deps.registries,
          proxies: withClusterNoProxy(network, deps.registries.proxies),
        }),
      );
      this.running.push(dial);
      await listenUnix(dial, layout.registrySocket);
      if (runtime === "containerd")
        this.running.push(await openMirror(layout, deps.registries, deps.random));
      if (cloud) return; // the cloud provider sends the load balancer rules to the relay itself
      const balancers = publishLoadBalancers(deps, client, layout.servicesSocket, network);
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
