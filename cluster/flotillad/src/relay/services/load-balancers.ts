import { createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { type Clock, joinHostPort, type Logger, type Random } from "@flotilla/base";
import {
  ClientAliases,
  createSockets,
  Listeners,
  type LoadBalancerRule,
  newCounts,
  type Rule,
} from "@flotilla/forwarding";
import { makeLocal, runNft } from "@flotilla/forwarding/kernel.ts";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { parseBackend } from "../backends.ts";
import type { BalancerSettings } from "../health.ts";
import { httpHealthCheck, NodeHealth } from "./node-health.ts";

interface LoadBalancersDeps {
  clock: Clock;
  random: Random;
  log: Logger;
}

/**
 * Implements LoadBalancer Services: listens on their external addresses and forwards to their node
 * ports. The rules arrive on a Unix socket. Each line is the full set as JSON and replaces the
 * previous one; the response is one line too.
 */
export class LoadBalancers {
  private readonly listeners: Listeners;
  private readonly health: NodeHealth;
  private readonly log: Logger;
  private readonly open = new Set<Socket>();
  private rules: readonly LoadBalancerRule[] = [];
  private server: Server | undefined;

  constructor(deps: LoadBalancersDeps, settings: BalancerSettings) {
    this.log = deps.log;
    const sourceAddresses = new ClientAliases({ ...deps, nft: runNft, makeLocal });
    this.listeners = new Listeners(createSockets(deps.clock, newCounts()), {
      ...deps,
      sourceAddresses,
      retry: settings.redispatch,
    });
    this.health = new NodeHealth(
      deps.clock,
      settings,
      () => this.sync(),
      httpHealthCheck(deps.clock, settings.checkTimeoutMs),
    );
  }

  async serve(path: string): Promise<void> {
    const server = createServer((socket) => {
      this.open.add(socket);
      socket.on("close", () => this.open.delete(socket));
      createInterface({ input: socket })
        .on("line", (line) => socket.write(`${this.applyRules(line)}\n`))
        .on("error", () => socket.destroy()); // readline re-emits the socket's errors
    });
    this.server = server;
    await listenUnix(server, path);
  }

  stop(): void {
    this.server?.close();
    for (const socket of this.open) socket.destroy();
    this.health.stop();
    this.listeners.closeAll();
  }

  private applyRules(line: string): string {
    try {
      this.rules = JSON.parse(line) as LoadBalancerRule[];
    } catch (error) {
      return `ERROR ${(error as Error).message}`;
    }
    this.health.watch(
      new Set(
        this.rules.flatMap((rule) => rule.backends.map((backend) => healthAddress(rule, backend))),
      ),
    );
    this.sync();
    this.log.info("load balancers changed", { ports: this.rules.length });
    return "OK";
  }

  private sync(): void {
    this.listeners.sync(planRules(this.rules, (address) => this.health.isHealthy(address)));
  }
}

const healthAddress = ({ healthPort }: LoadBalancerRule, backend: string): string =>
  joinHostPort(parseBackend(backend).host, healthPort);

/**
 * Omits the nodes that fail their health check. If all fail, all are used (fail open): a node
 * without endpoints refuses connections anyway, and one with terminating endpoints may still serve.
 */
export function planRules(
  rules: readonly LoadBalancerRule[],
  isHealthy: (address: string) => boolean,
): Map<string, Rule> {
  return new Map(
    rules.map((rule) => {
      const healthy = rule.backends.filter((backend) => isHealthy(healthAddress(rule, backend)));
      return [rule.key, { ...rule, backends: healthy.length > 0 ? healthy : rule.backends }];
    }),
  );
}
