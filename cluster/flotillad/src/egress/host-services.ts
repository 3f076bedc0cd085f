import { mkdirSync } from "node:fs";
import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec, Layout, Network } from "@flotilla/cluster-spec";
import { findImage } from "@flotilla/cri/images.ts";
import {
  createStoreWriter,
  DEFAULT_IMAGE_GC_POLICY,
  ImageStore,
  serveStoreWriter,
} from "@flotilla/oci";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { publishLoadBalancers } from "../access/index.ts";
import { dialRegistries, type RegistryAccess, withClusterNoProxy } from "../config/index.ts";
import { IMAGE_GC } from "../nodes/index.ts";
import { createHostResolver, type Resolver, serveHostDns } from "./host-dns.ts";
import type { Isolator } from "./isolation/isolator.ts";
import { openMirror } from "./registry-mirror.ts";

interface HostServicesDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  registries: RegistryAccess;
  /** The filter for outbound traffic, if the cluster is isolated. */
  isolator?: Isolator | undefined;
}

/**
 * The services that flotillad itself provides to a running cluster: it resolves external names,
 * pulls images, and sends the rules for LoadBalancer Services to the relay.
 */
export class HostServices {
  private readonly layout: Layout;
  private readonly deps: HostServicesDeps;
  private running: { close(): void }[] = [];
  private balancers: { client: ApiClient; stop(): void } | undefined;

  constructor(layout: Layout, deps: HostServicesDeps) {
    this.layout = layout;
    this.deps = deps;
  }

  /**
   * Starts the services that the host provides to the cluster. Does nothing if the services are
   * already running.
   * @param hostAddress the address at which nodes and pods reach the host
   */
  async open({ network, runtime }: ClusterSpec, hostAddress: string): Promise<void> {
    if (this.running.length > 0) return;
    const { layout, deps } = this;
    const forward = createHostResolver(deps.clock);
    const resolve: Resolver = (query) => deps.isolator?.resolve(query, forward) ?? forward(query);
    try {
      this.running.push(await serveHostDns(layout.dnsSocket, hostAddress, resolve));
      await this.serveImages(network);
      if (runtime === "containerd") {
        this.running.push(await openMirror(layout, deps.registries, deps.random));
      }
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /**
   * Keeps the load balancers, and the DNS of an isolated cluster, up to date with the Services.
   * Does nothing if it is already doing so with this client.
   */
  watchServices({ network, cloud }: ClusterSpec, client: ApiClient): void {
    this.deps.isolator?.watchServices(client);

    // The cloud provider sends the load balancer rules to the relay itself.
    if (cloud || this.balancers?.client === client) return;

    this.balancers?.stop();
    const publisher = publishLoadBalancers(this.deps, client, this.layout.servicesSocket, network);
    this.balancers = { client, stop: () => publisher.stop() };
  }

  /**
   * Starts the service that pulls images for the nodes. Nodes can only read images, and have
   * neither the user's credentials nor the host's network.
   */
  private async serveImages(network: Network): Promise<void> {
    const { layout, deps } = this;
    const { registries } = deps;
    const proxies = withClusterNoProxy(network, registries.proxies);
    const writer = createStoreWriter(
      new ImageStore(layout.imageStore, deps.clock),
      { ...deps, dial: dialRegistries({ ...registries, proxies }) },
      {
        registriesFile: layout.registriesFile,
        dockerConfigFile: registries.dockerConfig,
        arch: process.arch,
        collection: { ...DEFAULT_IMAGE_GC_POLICY, ...IMAGE_GC },
      },
    );
    const server = serveStoreWriter({
      ...writer,
      async remove(reference) {
        const registered = await findImage(layout.images, reference);
        if (!registered) return writer.remove(reference);
        throw new Error(
          `all nodes share this image, which can't be pulled again; remove it with: flotilla image rm ${registered.name}`,
        );
      },
    });

    this.running.push(writer, server);
    mkdirSync(layout.shared, { recursive: true });
    await listenUnix(server, layout.imagesSocket);
  }

  close(): void {
    for (const service of this.running) service.close();
    this.running = [];
    this.balancers?.stop();
    this.balancers = undefined;
    this.deps.isolator?.release();
  }
}
