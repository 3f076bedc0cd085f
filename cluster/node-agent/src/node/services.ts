import { existsSync, readdirSync, readFileSync, rmSync, type Stats, statSync } from "node:fs";
import { basename, dirname, relative, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { errorMessage } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { inMountNamespace } from "@flotilla/linux/mounts.ts";
import { type BaseDeps, replaceFile } from "@flotilla/process";
import {
  NodeServiceRequest_Action as Action,
  type NodeService,
  type NodeServiceRequest,
  type ServiceConfig,
  NodeService_State as State,
} from "@flotilla/rpc/node";
import {
  inspect,
  joinDaemons,
  makeNodeDirectory,
  type ProcessSpec,
  Supervised,
} from "@flotilla/supervisor";
import { enterAsService } from "../sandbox/enter.ts";
import type { Node } from "./node.ts";
import {
  loadUnit,
  parseEnvironmentFile,
  resolveCommand,
  splitWords,
  type Unit,
  type UnitFiles,
} from "./unit.ts";

const STOP_GRACE_MS = 5000;
const MAX_FILE_BYTES = 64 * 1024;

/**
 * The processes that the agent supervises: the container runtimes and the kubelet. The kubelet
 * starts everything else.
 */
export class Services {
  readonly all: readonly Supervised[];
  private readonly node: Pick<Node, "config" | "paths" | "sandbox" | "pids">;
  /**
   * The loaded units, by service name. As in systemd, a unit is read once after the boot, and again
   * by `daemon-reload`.
   */
  private readonly units = new Map<string, Unit>();

  constructor(node: Pick<Node, "config" | "paths" | "sandbox" | "pids">, deps: BaseDeps) {
    this.node = node;
    this.all = node.config.services.map((service) => new Supervised(this.buildSpec(service), deps));
  }

  find(name: string): Supervised | undefined {
    return this.all.find(({ spec }) => spec.component === name);
  }

  /**
   * Starts the enabled services. A disabled one is only adopted, if it has outlived a previous
   * agent.
   */
  boot(): void {
    this.units.clear();
    for (const service of this.all) {
      const name = service.spec.component;
      if ((!this.isDisabled(name) && this.meetsConditions(name)) || service.adoptable()) {
        service.start();
      }
    }
  }

  /**
   * Implements `systemctl`: applies an action to one service, and returns the state of all.
   * @throws UsageError if there is no such one
   */
  async control({ action, name }: NodeServiceRequest): Promise<NodeService[]> {
    if (action === Action.RELOAD_UNITS) {
      this.units.clear();
    } else if (action !== Action.LIST) {
      const service = this.find(name);
      if (!service) throw new UsageError(`there is no service "${name}"`);
      const { stopGraceMs = STOP_GRACE_MS } = this.getConfig(name);
      if (action === Action.ENABLE || action === Action.DISABLE) {
        this.setDisabled(name, action === Action.DISABLE);
      } else if (
        action === Action.STOP ||
        (action === Action.RESTART && !this.meetsConditions(name))
      ) {
        await service.stop(stopGraceMs);
      } else if (action === Action.RESTART || (!service.process && this.meetsConditions(name))) {
        await service.restart(stopGraceMs);
      }
    }
    return this.all.map(({ spec, process, isRestarting }) => ({
      name: spec.component,
      state: process ? State.RUNNING : isRestarting ? State.RESTARTING : State.STOPPED,
      pid: process ? this.node.pids.toNode(process.pid) : 0,
      // The record is written when the process starts.
      sinceMs: process
        ? Math.floor(statSync(spec.recordFile, { throwIfNoEntry: false })?.mtimeMs ?? 0)
        : 0,
      command: this.buildCommand(this.getConfig(spec.component)),
      logFile: resolve("/", relative(this.node.paths.root || "/", spec.logFile)),
      disabled: this.isDisabled(spec.component),
      ...this.describeUnit(this.getConfig(spec.component)),
    }));
  }

  private meetsConditions(name: string): boolean {
    const service = this.getConfig(name);
    const paths = service.hasUnit ? this.getUnit(service).conditionPaths : [];
    return paths.every((path) => this.files.list(dirname(path))?.includes(basename(path)));
  }

  private isDisabled(name: string): boolean {
    return existsSync(this.getConfig(name).disabledFile);
  }

  private setDisabled(name: string, disabled: boolean): void {
    const { disabledFile } = this.getConfig(name);
    if (!disabledFile) throw new UsageError(`"${name}" always starts with this node`);
    makeNodeDirectory(this.node.paths.root, dirname(disabledFile));
    if (disabled) {
      replaceFile(disabledFile, "");
    } else {
      rmSync(disabledFile, { force: true });
    }
  }

  private getConfig(name: string): ServiceConfig {
    const found = this.node.config.services.find((service) => service.name === name);
    if (!found) throw new Error(`the configuration no longer has the service "${name}"`);
    return found;
  }

  private buildSpec({
    name,
    command,
    logFile,
    recordFile,
    runsOnHost,
  }: ServiceConfig): ProcessSpec {
    const { node } = this;
    return {
      component: name,
      argv: () => {
        const enter = runsOnHost ? [] : enterAsService(node.sandbox);
        return [...enter, ...this.buildCommand(this.getConfig(name))];
      },
      env: command?.env ?? {},
      logFile,
      recordFile,
      nodeRoot: node.paths.root,
      started: (pid) => node.config.cgroup && joinDaemons(node.config.cgroup.name, pid),
    };
  }

  /**
   * Returns a service's command line. A unit that can't start gets a command that logs the reason,
   * and fails.
   */
  private buildCommand(service: ServiceConfig): string[] {
    const { command, hasUnit, environmentFile, argumentsVariable } = service;
    if (hasUnit) {
      try {
        const { argv, env } = resolveCommand(this.getUnit(service), this.files);
        return ["env", "--", ...Object.entries(env).map((pair) => pair.join("=")), ...argv];
      } catch (error) {
        const message = `${service.name}.service: ${errorMessage(error)}`;
        return ["/bin/sh", "-c", 'echo "$0" >&2; exit 1', message];
      }
    }

    const text = environmentFile ? this.files.read(environmentFile) : undefined;
    const extra = parseEnvironmentFile(text ?? "")[argumentsVariable] ?? "";
    return [...(command?.argv ?? []), ...splitWords(extra)];
  }

  private getUnit({ name }: ServiceConfig): Unit {
    const unit = this.units.get(name) ?? loadUnit(name, this.files);
    this.units.set(name, unit);
    return unit;
  }

  private describeUnit(service: ServiceConfig) {
    if (!service.hasUnit) return { unitFiles: [], unitProblems: [], needsReload: false };
    const { files, problems } = this.getUnit(service);
    return {
      unitFiles: files.map(({ path }) => path),
      unitProblems: problems,
      needsReload: !isDeepStrictEqual(files, loadUnit(service.name, this.files).files),
    };
  }

  /** Reads files as the node sees them, so that its symlinks don't lead to the host's. */
  private get files(): UnitFiles {
    const init = this.node.sandbox.init();
    const onNode = <T>(read: () => T) =>
      inspect(() => (init ? inMountNamespace(`/proc/${init.pid}/ns/mnt`, read) : read()));
    // Reading a FIFO or a device could block the agent.
    const isSmallFile = (stats: Stats) => stats.isFile() && stats.size <= MAX_FILE_BYTES;
    return {
      read: (path) =>
        onNode(() => (isSmallFile(statSync(path)) ? readFileSync(path, "utf8") : undefined)),
      list: (directory) => onNode(() => readdirSync(directory)),
    };
  }
}
