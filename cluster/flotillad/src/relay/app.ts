import { rmSync } from "node:fs";
import { connect, createServer, type ListenOptions, type Server, type Socket } from "node:net";
import type { BaseDeps, Component } from "@flotilla/process";
import { createApiServer, parseBackend } from "./backends.ts";
import { Balancer, type Frontend } from "./balancer.ts";
import { serveDnsForwarder } from "./dns-forwarder.ts";
import { handleForward } from "./forward.ts";
import type { BalancerSettings } from "./health.ts";
import { Probe } from "./probe.ts";
import { LoadBalancers } from "./services/load-balancers.ts";
import { splice } from "./splice.ts";

const API_GRPC_PORT = 6444;

export interface RelayConfig {
  /**
   * Inherited descriptor of a socket that already listens on the host, which is outside of the
   * relay's own network namespace.
   */
  listenFd?: number;
  /**
   * Addresses (host:port) inside the cluster's network on which to listen for connections to the
   * API.
   */
  listen: string[];
  /** Addresses (host:port) of the API servers. */
  backends: string[];
  /** Address (host:port) on which to listen for connections to flotilla.api.v1. */
  grpcListen?: string;
  /**
   * Path of a Unix socket that leads to the API, for Flotilla's own tools. They observe failures,
   * so they are led away from a failed API server whatever the settings are.
   */
  apiSocket?: string;
  settings: BalancerSettings;
  /** Path of the Unix socket that accepts `CONNECT host:port`. */
  forwardSocket?: string;
  /**
   * Address (host:port) on which to receive DNS queries, and the Unix socket to forward them to.
   */
  dns?: { listen: string; socket: string };
  /**
   * Address (host:port) on which container runtimes reach registries, and the Unix socket to
   * forward their connections to.
   */
  registries?: { listen: string; socket: string };
  /** Path of the Unix socket that receives the rules for LoadBalancer Services. */
  servicesSocket?: string;
}

/**
 * Connects the host to the cluster network, even when rootless. It load balances the API servers
 * and LoadBalancer Services, forwards flotillad's connections into the cluster, and forwards DNS
 * queries and registry connections to the host.
 */
export async function createRelay(deps: BaseDeps, config: RelayConfig): Promise<Component> {
  const { clock, log } = deps;
  const servers: Server[] = [];
  const sockets = new Set<Socket>();
  const listen = (
    options: ListenOptions & { fd?: number },
    handle: (socket: Socket) => Promise<void>,
  ) =>
    new Promise<void>((resolve, reject) => {
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
        sockets.add(socket);
        socket.on("close", () => sockets.delete(socket));
        handle(socket).catch((error) => {
          log.error("connection failed", { error });
          socket.destroy();
        });
      });
      servers.push(server);
      server.once("error", reject);
      server.listen(options, resolve);
    });

  const { settings } = config;
  const apiServers = config.backends.map((address) => createApiServer(address, settings));
  const balance = (options: Parameters<typeof listen>[0], frontend: Frontend) => {
    const balancer = new Balancer(apiServers, frontend, clock, log);
    return listen(options, (socket) => balancer.handle(socket));
  };

  if (config.apiSocket) {
    rmSync(config.apiSocket, { force: true });
    await balance({ path: config.apiSocket }, { redispatch: true, shutdownSessions: true });
  }
  if (config.listenFd !== undefined) await balance({ fd: config.listenFd }, settings);
  for (const address of config.listen) await balance(parseBackend(address), settings);
  if (config.grpcListen) {
    await balance(parseBackend(config.grpcListen), { ...settings, port: API_GRPC_PORT });
  }
  const probes = apiServers.map((server) => new Probe(server, apiServers, settings, deps));
  for (const probe of probes) probe.start();

  if (config.forwardSocket) {
    rmSync(config.forwardSocket, { force: true });
    await listen({ path: config.forwardSocket }, (socket) => handleForward(socket, clock));
  }
  const { registries } = config;
  if (registries) {
    await listen(parseBackend(registries.listen), async (socket) =>
      splice(socket, connect(registries.socket)),
    );
  }
  const dnsForwarder =
    config.dns &&
    (await serveDnsForwarder(clock, log, parseBackend(config.dns.listen), config.dns.socket));
  const services = config.servicesSocket ? new LoadBalancers(deps, settings) : undefined;
  if (config.servicesSocket) await services?.serve(config.servicesSocket);
  log.info("relaying", { listen: config.listen, backends: config.backends });
  return {
    async stop() {
      for (const probe of probes) probe.stop();
      dnsForwarder?.close();
      services?.stop();
      for (const server of servers) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
