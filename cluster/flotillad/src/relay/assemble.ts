import { rmSync } from "node:fs";
import { connect, createServer, type ListenOptions, type Server, type Socket } from "node:net";
import type { BasePorts, Component } from "@flotilla/process";
import { Backends, parseBackend } from "./backends.ts";
import { Balancer } from "./balancer.ts";
import { serveDnsGate } from "./dns-gate.ts";
import { handleForward } from "./forward.ts";
import { Probe } from "./probe.ts";
import { LoadBalancers } from "./services/load-balancers.ts";
import { splice } from "./splice.ts";

export interface RelayConfig {
  /** Inherited descriptor of a socket that already listens on the host, which is outside of the relay's own network namespace. */
  listenFd?: number;
  /** Addresses (host:port) inside the cluster's network on which to listen for connections to the API. */
  listen: string[];
  /** Addresses (host:port) of the API servers. */
  backends: string[];
  /** Path of the unix socket that takes `CONNECT host:port`. */
  forwardSocket?: string;
  /** Address (host:port) on which to receive DNS questions, and the unix socket to which they are passed on. */
  dns?: { listen: string; socket: string };
  /** Address (host:port) on which container runtimes reach registries, and the unix socket to which their connections are passed on. */
  registries?: { listen: string; socket: string };
  /** Path of the unix socket that takes the rules for Services of type LoadBalancer. */
  servicesSocket?: string;
}

/**
 * Connects the host with the cluster's network, also without root. It balances connections to the API servers,
 * connects flotillad to addresses inside of the cluster, passes DNS questions and connections to registries to the host, and is the
 * load balancer of Services.
 */
export async function createRelay(ports: BasePorts, config: RelayConfig): Promise<Component> {
  const { clock, log } = ports;
  const servers: Server[] = [];
  const sockets = new Set<Socket>();
  const listen = (options: ListenOptions & { fd?: number }, handle: (socket: Socket) => Promise<void>) =>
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

  const probes: Probe[] = [];
  if (config.backends.length > 0) {
    const backends = new Backends(config.backends.map(parseBackend));
    const balancer = new Balancer(backends, clock, log);
    const handle = (socket: Socket) => balancer.handle(socket);
    if (config.listenFd !== undefined) await listen({ fd: config.listenFd }, handle);
    for (const address of config.listen) await listen(parseBackend(address), handle);
    for (let i = 0; i < backends.size; i++) probes.push(new Probe(i, backends, balancer, clock, log));
    for (const probe of probes) probe.start();
    balancer.onUse = () => {
      for (const probe of probes) probe.hurry();
    };
  }
  if (config.forwardSocket) {
    rmSync(config.forwardSocket, { force: true });
    await listen({ path: config.forwardSocket }, (socket) => handleForward(socket, clock));
  }
  const { registries } = config;
  if (registries) await listen(parseBackend(registries.listen), async (socket) => splice(socket, connect(registries.socket)));
  const gate = config.dns && (await serveDnsGate(clock, log, parseBackend(config.dns.listen), config.dns.socket));
  const services = config.servicesSocket ? new LoadBalancers(ports) : undefined;
  await services?.serve(config.servicesSocket!);
  log.info("relaying", { listen: config.listen, backends: config.backends });
  return {
    async stop() {
      for (const probe of probes) probe.stop();
      gate?.close();
      services?.stop();
      for (const server of servers) server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
