import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fetchDashboard } from "@flotilla/cluster-client/fetch-dashboard.ts";
import { connection } from "@flotilla/cluster-tools/kubectl/environment.ts";
import { type Action, type Catalog, readCatalog } from "@flotilla/exercises/drills";
import { readSavedFile } from "@flotilla/process/read-input.ts";
import { replaceFile } from "@flotilla/process/replace-file.ts";
import type { ClusterEvent } from "@flotilla/recording";
import {
  getActiveFile,
  getCommandLog,
  getDrillDir,
  getLockFile,
} from "@flotilla/recording/drill-api.ts";
import { Channel } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import { parse } from "yaml";
import type { LabEnvironmentDeps } from "../../labs/core.ts";
import { type HostConfig, HostLabEnvironment } from "../../labs/index.ts";
import { readTextFiles } from "../../text-files.ts";
import { actionsIn } from "../drill/actions.ts";
import {
  type ActiveDrill,
  type DrillEnvironment,
  locks,
  type Snapshots,
} from "../drill/environment.ts";
import { drillShell } from "../drill/shell.ts";
import { flotillaProgram } from "./flotilla-program.ts";
import { hostSnapshots } from "./snapshots.ts";

/**
 * The drill environment of a real cluster. All state is in files, which several processes share.
 */
export class HostDrillEnvironment implements DrillEnvironment {
  readonly lab: HostLabEnvironment<HostConfig>;
  readonly program: string;
  readonly snapshots: Snapshots;
  readonly scripts: DrillEnvironment["scripts"];
  private readonly control: Channel;
  private readonly stateDir: string;
  private loadedCatalog: Catalog | undefined;

  constructor(deps: LabEnvironmentDeps, config: HostConfig) {
    const { clock, random, log } = deps;
    this.lab = new HostLabEnvironment(deps, config);
    this.stateDir = config.stateDir;
    this.control = new Channel(`unix://${join(config.stateDir, "run/control.sock")}`, { clock });
    this.program = config.clusterProgram;
    this.snapshots = hostSnapshots(clock, this.control);
    this.scripts = drillShell({
      clock,
      random,
      connect: (context) => connection(context, this.lab.adminFile),
      kubeconfig: (namespace) => this.kubeconfig(namespace),
      flotilla: flotillaProgram(clock, this.control, config),
      reportBug: (error) => log.error("a script has crashed", { error }),
    });
  }

  get catalog(): Catalog {
    this.loadedCatalog ??= readCatalog(
      readTextFiles(join(this.lab.config.dist, "../learn/drills")),
    );
    return this.loadedCatalog;
  }

  get nodeDisks(): boolean {
    return existsSync(join(this.stateDir, "disks"));
  }

  active(): ActiveDrill | undefined {
    return readSavedFile(this.activeFile, {
      "phase!": "string",
      "draw!": {},
      "causes!": ["string"],
      "nodes!": { "controlPlanes!": ["string"], "workers!": ["string"] },
      "before!": {},
      journal: "string",
    });
  }

  setActive(active: ActiveDrill | undefined): void {
    const lockFile = getLockFile(this.stateDir);
    // Unlock first and lock last, so that an interruption never leaves a lock that no command would
    // remove.
    if (!locks(active)) rmSync(lockFile, { force: true });
    if (!active) return rmSync(this.activeFile, { force: true });
    mkdirSync(getDrillDir(this.stateDir), { recursive: true });
    if (active.phase === "preparing" && active.journal === undefined) {
      rmSync(getCommandLog(this.stateDir), { force: true });
    }
    replaceFile(this.activeFile, JSON.stringify(active));
    if (locks(active)) writeFileSync(lockFile, "");
  }

  async actions(sinceMs: number): Promise<Action[]> {
    const { url } = await this.control.call(ControlService.dashboard, { once: true });
    const { events } = JSON.parse(await fetchDashboard(url, `history?from=${sinceMs}`)) as {
      events: ClusterEvent[];
    };
    const log = getCommandLog(this.stateDir);
    const lines = existsSync(log) ? readFileSync(log, "utf8").split("\n").filter(Boolean) : [];
    const commands = lines
      .map((line) => JSON.parse(line) as Action)
      .filter(({ atMs }) => atMs >= sinceMs);
    return [...actionsIn(events), ...commands];
  }

  close(): void {
    this.control.close();
    this.lab.close();
  }

  private get activeFile(): string {
    return getActiveFile(this.stateDir);
  }

  private kubeconfig(namespace: string): string {
    const admin = parse(readFileSync(this.lab.adminFile, "utf8"));
    for (const { context } of admin.contexts) context.namespace = namespace;
    return JSON.stringify(admin);
  }
}
