import { join } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import { getTemporaryDirectory, type Install, type Layout } from "@flotilla/cluster-spec";
import { ACTION_NAMES } from "@flotilla/control";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import type { Key } from "@flotilla/recording";
import type { LifecycleAction, RunActionReply } from "@flotilla/rpc/control";
import type { WebSocket } from "ws";
import {
  type DashboardAddress,
  getLoginUrl,
  newToken,
  readAddress,
  writeAddress,
} from "./address.ts";
import type { Collector, Sources } from "./collector.ts";
import { hostLoad } from "./collectors/host-load.ts";
import type { CommandBackend } from "./command-routes.ts";
import { lockRoutes } from "./drill-lock.ts";
import { Authenticator } from "./http/auth.ts";
import { HttpServer } from "./http/server.ts";
import type { ReadLog } from "./log-lines.ts";
import { Observer } from "./observer.ts";
import { getAssetsDirectory, sharedRoutes } from "./routes.ts";
import { segmentFiles } from "./segment-files.ts";
import { openTerminal } from "./terminal.ts";

const ADDRESS_FILE = "dashboard.json";

export interface DashboardDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  /** The cluster's paths. Its state directory stores the address, the token and the recording. */
  layout: Layout;
  install: Install;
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

/** The parts of the dashboard's server that differ between the kinds of clusters. */
export interface DashboardBackend<C> extends Omit<CommandBackend, "beforeFault"> {
  name: () => string;
  readLog: ReadLog;
  /**
   * Checks that a shell can be opened on a node.
   * @throws UsageError if there can't be a shell on the node
   */
  checkNodeShell?: (node: string) => void;
  /** WebSocket handlers by path. `stream`, the observed state, and `terminal` are built in. */
  sockets: Record<string, (socket: WebSocket, query: URLSearchParams) => void>;
  collectors: (sources: Sources) => readonly Collector<C>[];
  /** Returns the cluster, or undefined if it is stopped. */
  cluster: () => C | undefined;
}

/** The dashboard of a real cluster: its address, authentication, routes and recording. */
export class DashboardServer<C> {
  readonly observer: Observer;
  private readonly deps: DashboardDeps;
  private readonly backend: DashboardBackend<C>;
  private readonly options: DashboardOptions;
  private readonly file: string;
  private readonly access: Authenticator;
  private readonly externalUrl: string | undefined;
  private address: DashboardAddress;
  private server: HttpServer | undefined;

  constructor(deps: DashboardDeps, backend: DashboardBackend<C>, options: DashboardOptions = {}) {
    const dir = deps.layout.state;
    this.backend = backend;
    this.deps = deps;
    this.options = options;
    this.file = join(dir, ADDRESS_FILE);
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
  url({ once }: { once: boolean }): string {
    if (!once) return getLoginUrl(this.address, this.externalUrl);
    const token = newToken(this.deps.random);
    this.access.addTicket(token);
    return getLoginUrl({ ...this.address, token }, this.externalUrl);
  }

  /**
   * Starts observing and serving. The cluster doesn't depend on the dashboard, so errors are only
   * logged.
   */
  async open(): Promise<void> {
    const { log } = this.deps;
    this.server = this.createHttpServer();
    try {
      const port = await this.server.listen(this.address.port);
      this.address = { ...this.address, port };
      writeAddress(this.file, this.address);
    } catch (error) {
      log.error("could not start the dashboard", { error });
    }
    const { collectors, cluster } = this.backend;
    this.observer.start((sources) => [...collectors(sources), hostLoad(sources)], cluster);
  }

  /**
   * Kills, pauses, resumes or restarts a target for the CLI or the dashboard, and records that on
   * the timeline.
   * @throws UsageError
   */
  async act(action: LifecycleAction, target: string): Promise<RunActionReply> {
    this.beforeFault();
    const reply = await this.backend.act(action, target);

    const targets = reply.components.map(
      ({ node, component }): Key => `process/${node}/${component}`,
    );
    if (targets.length === 0) {
      targets.push(target.startsWith("pod/") ? (target as Key<"pod">) : `node/${target}`);
    }
    this.observer.live.report({
      type: "acted",
      at: reply.atMs,
      action: ACTION_NAMES[action],
      targets,
    });
    return reply;
  }

  /** Makes the collectors poll faster, so that the first effects of a fault are recorded. */
  beforeFault(): void {
    this.observer.boost();
  }

  close(): void {
    this.observer.stop();
    this.server?.close();
  }

  private createHttpServer(): HttpServer {
    const { access, backend, deps, observer } = this;
    const unlocked = sharedRoutes({
      ...deps,
      observer,
      cluster: backend.name,
      readLog: backend.readLog,
      backend: {
        ...backend,
        act: (action, target) => this.act(action, target),
        beforeFault: () => this.beforeFault(),
      },
    });
    const routes = lockRoutes(unlocked, () => observer.isLocked());

    const nodeShell = (node: string) => {
      backend.checkNodeShell?.(node);
      return ["flotilla", "ssh", node];
    };
    const sockets: typeof backend.sockets = {
      ...backend.sockets,
      stream: (socket) => observer.addViewer(socket),
      terminal: (socket, query) => openTerminal({ ...deps, nodeShell }, socket, query),
    };

    const assets = getAssetsDirectory(deps.install);
    const findTemporaryPort = (name: string) => this.findTemporaryPort(name);
    return new HttpServer(
      { access, assets, routes, sockets, findTemporaryPort },
      deps.log,
      this.options.host,
    );
  }

  private findTemporaryPort(name: string): number | undefined {
    const { home, isTemporary } = this.deps.layout;
    if (isTemporary) return undefined;
    const file = join(getTemporaryDirectory(home), name, ADDRESS_FILE);
    return readOptionalJson<DashboardAddress>(file)?.port;
  }
}
