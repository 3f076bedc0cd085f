import type { KubeObject } from "@flotilla/api";
import { type Clock, type Logger, type Random, silentLogger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { FaultLeases, pinTarget } from "@flotilla/control";
import type { AnyCluster } from "@flotilla/dashboard-server/core.ts";
import { Observer } from "@flotilla/dashboard-server/core.ts";
import type { ActiveDrill, Terminal } from "@flotilla/exercise-runner/drills/core";
import type { DrillCommand } from "@flotilla/exercises/drills";
import type { Language } from "@flotilla/exercises/labs";
import { FileTree, loadDirectory } from "@flotilla/shell";
import { connectFromOutside, getToken } from "../components/access.ts";
import type { RunningServer } from "../components/api-server.ts";
import type { Failover } from "../components/failover.ts";
import { apiServerBridge } from "../network/http-bridge.ts";
import { BrowserCluster, type ClusterSize } from "../nodes/cluster.ts";
import { prepareFault } from "../nodes/faults.ts";
import type { LoggingSimulator } from "../nodes/logs.ts";
import { findTarget } from "../nodes/targets.ts";
import { hostFiles } from "../terminal/host.ts";
import { SimProcess } from "../virtual/process.ts";
import { createAddons } from "./addons.ts";
import { collectors } from "./collectors.ts";
import { httpTransport } from "./http.ts";
import { MemoryFiles } from "./memory-files.ts";
import { restoreFaults, type SavedCluster, type SavedLab, showSaved } from "./saved.ts";
import { SERVICES_PORT, startServiceProxy } from "./service-proxy.ts";

const USER = "admin";
/** Maximum size of the recording, most of which is compressed to a tenth of its size. */
const MAX_RECORDING_BYTES = 8 * 1024 * 1024;
const WRITES = new Set(["create", "update", "patch", "delete", "deletecollection"]);

/** What a terminal needs of the tab's drills. */
export interface TerminalDrills {
  /** Whether the tab was opened with a link to a drill. */
  readonly isLinked: boolean;
  /** Runs a subcommand of `flotilla drill`, and resolves to its exit code. */
  run(
    command: DrillCommand,
    language: Language,
    student: string | undefined,
    terminal: Terminal,
  ): Promise<number>;
}

/** The simulated cluster together with the observer that feeds the dashboard. */
export class Playground implements AnyCluster {
  readonly serviceProxy = { port: SERVICES_PORT };
  readonly spec: AnyCluster["spec"];
  readonly status = {};
  readonly state = { desired: "running" } as const;
  readonly cluster: BrowserCluster;
  readonly observation: Observer;
  readonly faults: { leases: FaultLeases };
  readonly clock: Clock;
  /** The running API servers, by node. */
  readonly servers = new Map<string, RunningServer>();
  readonly http: ReturnType<typeof httpTransport>;
  readonly token = getToken(USER);
  /** The files of the simulated host. */
  readonly home: FileTree;
  readonly simulator: LoggingSimulator;
  /** The files of the recording. */
  readonly files: MemoryFiles;
  /** Returns the lab in progress. Until the labs are opened, this is the saved cluster's lab. */
  lab: () => SavedLab | undefined;
  /** The drill in progress. */
  drill: ActiveDrill | undefined;
  /** The tab's drills, or undefined where there are none, as in a saved file. */
  drills: TerminalDrills | undefined;
  /** The dashboard's language, which is the default for commands in its terminals. */
  language: Language = "en";
  /**
   * Counts what users do that may change the cluster or the host's files: write requests, commands
   * and edits.
   */
  userActions = 0;
  private readonly client: ApiClient;
  private readonly saved: SavedCluster | undefined;

  /**
   * @param saved a snapshot to resume from
   * @param pace the factor by which poll intervals may grow while the cluster is idle
   */
  constructor(
    simulator: LoggingSimulator,
    saved?: SavedCluster,
    pace = () => 1,
    failover: Failover = "default",
    size?: ClusterSize,
  ) {
    this.spec = { name: "in-your-browser", apiPort: 6443, failover };
    this.simulator = simulator;
    this.saved = saved;
    this.lab = () => saved?.lab;
    this.files = new MemoryFiles(saved?.recording);
    this.home = saved ? new FileTree(loadDirectory(saved.home)) : hostFiles(this.token);

    this.cluster = new BrowserCluster(
      {
        simulator,
        failover,
        serving: (node, server) => this.serving(node, server),
        getRestApi: (node) => {
          const transport = httpTransport(() => this.servers.get(node));
          return apiServerBridge((request) => transport.request({ ...request, timeoutMs: 0 }));
        },
        saved: saved?.nodes,
      },
      size,
    );

    // The observer runs outside the nodes, so faults never affect it.
    const process = new SimProcess({
      simulator,
      network: this.cluster.network,
      name: "page",
      url: "http://page",
      ended() {},
    });
    const { clock, random } = process;
    const deps: { clock: Clock; random: Random; log: Logger } = {
      clock,
      random,
      log: silentLogger,
    };
    this.clock = clock;

    const { servers, members } = this.cluster;
    const controlPlanes = [...members.keys()];
    this.client = connectFromOutside(process, { user: USER, servers }, (index) => {
      const node = controlPlanes[index];
      return node !== undefined && this.isUsable(node);
    });

    const isLocked = () => this.drill !== undefined && this.drill.phase !== "finished";
    this.observation = new Observer(
      { ...deps, files: this.files.of, pace, isLocked },
      MAX_RECORDING_BYTES,
    );
    const { live } = this.observation;

    this.faults = {
      leases: new FaultLeases({
        ...deps,
        prepare: async (_id, fault) => prepareFault(this.cluster, live, fault),
        pinTarget: (fault) =>
          pinTarget(fault, async (text) => findTarget(this.cluster, live, text)),
        save() {},
      }),
    };
    this.http = httpTransport(() => {
      const running = controlPlanes.filter(
        (node) => this.servers.get(node)?.process.kind === "running",
      );
      return this.servers.get(running.find((node) => this.isUsable(node)) ?? running[0] ?? "");
    });
  }

  apiClient(): ApiClient {
    return this.client;
  }

  /**
   * Returns whether a node's API server is running and has etcd quorum. Like a real cluster's load
   * balancer, the playground only routes users to such servers.
   */
  private isUsable(node: string): boolean {
    return this.servers.get(node)?.process.kind === "running" && this.cluster.hasQuorum(node);
  }

  start(): void {
    this.cluster.start();
    startServiceProxy(this.cluster, this.client);
    void createAddons(this.clock, this.client);
    if (this.saved) showSaved(this.observation.live, this.saved);
    this.observation.start(
      (sources) => collectors(sources, this),
      () => this,
    );
    if (this.saved) {
      void restoreFaults(this.faults.leases, this.saved, (problem) =>
        this.simulator.note("page", problem),
      );
    }
  }

  /**
   * Registers an API server and reports users' write requests to the dashboard. Requests of the
   * cluster's own components are left out.
   */
  private serving(node: string, server: RunningServer): void {
    const { live } = this.observation;

    const handle: RunningServer["handle"] = async (call) => {
      const startedAt = this.clock.now();
      let code = 500;
      let { name } = call.info;
      try {
        const reply = await server.handle(call);
        code = "code" in reply ? reply.code : 200;
        // The URL of a create request doesn't name the object.
        if (call.info.verb === "create" && reply.type === "object") {
          name ||= (reply.object as Partial<KubeObject>).metadata?.name ?? "";
        }
        return reply;
      } catch (error) {
        code = (error as { status?: { code?: number } }).status?.code ?? code;
        throw error;
      } finally {
        const { verb, resource, subresource, namespace } = call.info;

        const at = this.clock.now();
        if (WRITES.has(verb)) {
          this.userActions++;
          live.report({
            type: "request",
            at,
            id: call.auditId,
            node,
            verb,
            code,
            durationMs: at - startedAt,
            user: call.user.name,
            client: call.userAgent.replace(/[/ ].*/s, ""),
            resource: subresource ? `${resource}/${subresource}` : resource,
            ...(namespace && { namespace }),
            ...(name && { name }),
          });
        }
      }
    };

    this.servers.set(node, { ...server, handle });
  }
}
