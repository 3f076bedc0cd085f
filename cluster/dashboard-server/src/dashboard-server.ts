import { join } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import type { WebSocket } from "ws";
import {
  type DashboardAddress,
  getLoginUrl,
  newToken,
  readAddress,
  writeAddress,
} from "./address.ts";
import type { Collector, Sources } from "./collector.ts";
import { lockRoutes } from "./drill-lock.ts";
import { Authenticator } from "./http/auth.ts";
import type { RouteHandler } from "./http/handler.ts";
import { HttpServer } from "./http/server.ts";
import { Observer } from "./observer.ts";
import { segmentFiles } from "./segment-files.ts";

export interface DashboardDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  /** Whether a drill is running. */
  isLocked?: () => boolean;
}

export interface DashboardOptions {
  /** The listen address (default: 127.0.0.1). Clients still need the token. */
  host?: string;
  /** The listen port (default: the first free one). */
  port?: number;
  /**
   * The external URL behind a proxy, such as "https://cluster.example.com". The dashboard is also
   * served at 127.0.0.1.
   */
  url?: string;
  /** The access token (default: random). */
  token?: string;
}

/** The routes and collectors for one kind of cluster. */
export interface DashboardContent<C> {
  /** The directory with the dashboard's bundle. */
  assets: string;
  routes: Record<string, RouteHandler>;
  /** WebSocket handlers by path. `stream`, which sends the observed state, is built in. */
  sockets: Record<string, (socket: WebSocket, query: URLSearchParams) => void>;
  collectors: (sources: Sources) => readonly Collector<C>[];
  /** Returns the cluster, or undefined if it is stopped. */
  cluster: () => C | undefined;
}

/** The cluster-independent core of the dashboard: its address, authentication and recording. */
export class DashboardServer {
  readonly observer: Observer;
  private readonly deps: DashboardDeps;
  private readonly options: DashboardOptions;
  private readonly file: string;
  private readonly access: Authenticator;
  private readonly externalUrl: string | undefined;
  private address: DashboardAddress;
  private server: HttpServer | undefined;

  /** @param dir stores the address, the token and the recording */
  constructor(dir: string, deps: DashboardDeps, options: DashboardOptions = {}) {
    this.deps = deps;
    this.options = options;
    this.file = join(dir, "dashboard.json");
    const { port, token } = options;
    this.address = {
      ...readAddress(this.file, deps.random),
      ...(port && { port }),
      ...(token && { token }),
    };
    this.externalUrl = options.url ? new URL(options.url).origin : undefined;
    this.access = new Authenticator(this.address.token, this.externalUrl);
    this.observer = new Observer({
      ...deps,
      files: (stream) => segmentFiles(join(dir, "recording", stream)),
    });
  }

  /** Returns the login URL, with the permanent token or a single-use one. */
  url(once: boolean): string {
    if (!once) return getLoginUrl(this.address, this.externalUrl);
    const token = newToken(this.deps.random);
    this.access.addTicket(token);
    return getLoginUrl({ ...this.address, token }, this.externalUrl);
  }

  /**
   * Starts observing and serving. The cluster doesn't depend on the dashboard, so errors are only
   * logged.
   */
  async open<C>({
    assets,
    routes,
    sockets,
    collectors,
    cluster,
  }: DashboardContent<C>): Promise<void> {
    const { access, observer } = this;
    const { log } = this.deps;
    const stream = (socket: WebSocket) => observer.addViewer(socket);
    const guarded = lockRoutes(routes, () => observer.isLocked());
    this.server = new HttpServer(
      { access, assets, routes: guarded, sockets: { ...sockets, stream } },
      log,
      this.options.host,
    );
    try {
      const port = await this.server.listen(this.address.port);
      this.address = { ...this.address, port };
      writeAddress(this.file, this.address);
    } catch (error) {
      log.error("could not start the dashboard", { error });
    }
    observer.start(collectors, cluster);
  }

  close(): void {
    this.observer.stop();
    this.server?.close();
  }
}
