import { once } from "node:events";
import { mkdirSync } from "node:fs";
import type { Server } from "node:http";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { type Clock, errorMessage, type Logger, type Random, retry } from "@flotilla/base";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { replaceFile } from "@flotilla/process";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { Supervised } from "@flotilla/supervisor";
import type { Driver } from "../nodes/index.ts";
import { findRegistryBinary, MISSING_BINARY } from "./binary.ts";
import { createFrontend } from "./frontend.ts";

const START_TIMEOUT_MS = 30_000;
const STOP_GRACE_MS = 1000;

interface LocalRegistryDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  install: Install;
  driver: Pick<Driver, "capabilities">;
  bindAddress: string;
}

/**
 * Runs CNCF Distribution on a Unix socket, and serves it on a port of the host. Nodes pull through
 * flotillad or the host's Docker, so `localhost:PORT` means the same to them as to the user.
 *
 * Owns the process and `layout.registry`. The images stay until the cluster is deleted, also while
 * the registry is off.
 */
export class LocalRegistry {
  private readonly layout: Layout;
  private readonly deps: LocalRegistryDeps;
  private readonly configFile: string;
  private readonly socket: string;
  private readonly process: Supervised;
  private frontend: { port: number; servers: Server[] } | undefined;

  constructor(layout: Layout, deps: LocalRegistryDeps) {
    this.layout = layout;
    this.deps = deps;
    this.configFile = join(layout.registry, "config.yml");
    this.socket = layout.registrySocket;
    this.process = new Supervised(
      {
        component: "registry",
        argv: () => [this.requireBinary(), "serve", this.configFile],
        env: { OTEL_TRACES_EXPORTER: "none" }, // version 3 sends traces by default
        logFile: join(layout.logs, "registry.log"),
        recordFile: join(layout.run, "registry.json"),
      },
      deps,
    );
  }

  /**
   * Serves the registry on a port, or turns it off. There is no fallback to another port, because
   * the port is part of image names.
   *
   * @throws Error if the registry doesn't start or the port can't be bound. The previous port then
   *   stays open
   */
  async set(port: number | undefined): Promise<void> {
    if (port === undefined) return this.stop();
    if (port === this.frontend?.port) return;

    const servers = await this.listen(port);
    try {
      await this.startProcess();
    } catch (error) {
      closeServers(servers);
      throw error;
    }

    this.release();
    this.frontend = { port, servers };
  }

  async stop(): Promise<void> {
    this.release();
    await this.process.stop(STOP_GRACE_MS);
  }

  /** Closes the port. The process keeps running, and the next flotillad adopts it. */
  release(): void {
    closeServers(this.frontend?.servers ?? []);
    this.frontend = undefined;
  }

  private requireBinary(): string {
    const binary = findRegistryBinary(this.layout, this.deps.install);
    if (!binary) throw new Error(MISSING_BINARY);
    return binary;
  }

  private async startProcess(): Promise<void> {
    if (!this.process.adoptable()) {
      this.requireBinary();
      this.writeConfig();
    }

    this.process.start();
    await retry(this.deps.clock, { timeoutMs: START_TIMEOUT_MS, intervalMs: 50 }, async () => {
      if (!(await acceptsConnections(this.socket))) {
        throw new Error(`the registry did not start; see ${this.process.spec.logFile}`);
      }
    });
  }

  private writeConfig(): void {
    const config = {
      version: "0.1",
      log: { level: "error", accesslog: { disabled: true } },
      storage: {
        filesystem: { rootdirectory: join(this.layout.registry, "data") },
        delete: { enabled: true },
      },
      http: { net: "unix", addr: this.socket },
    };

    mkdirSync(this.layout.registry, { recursive: true });
    replaceFile(this.configFile, JSON.stringify(config));
  }

  private async listen(port: number): Promise<Server[]> {
    const servers: Server[] = [];

    try {
      for (const address of this.listAddresses()) {
        const server = createFrontend(this.socket).listen(port, address);
        await once(server, "listening");
        servers.push(server);
      }
      return servers;
    } catch (error) {
      closeServers(servers);
      throw new Error(
        `the registry can't use port ${port} (${errorMessage(error)}); choose another with --registry PORT`,
        {
          cause: error,
        },
      );
    }
  }

  /**
   * Returns the addresses on which the registry listens. Under Docker Compose, LoadBalancer
   * addresses are on this container's loopback interface. 0.0.0.0 would take the port from them.
   */
  private listAddresses(): string[] {
    const { driver, bindAddress } = this.deps;
    if (driver.capabilities.usesHostNetwork) return [bindAddress];

    const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
    return [
      "127.0.0.1",
      ...all
        .filter(({ internal, family }) => !internal && family === "IPv4")
        .map(({ address }) => address),
    ];
  }
}

function closeServers(servers: readonly Server[]): void {
  for (const server of servers) server.close().closeAllConnections();
}
