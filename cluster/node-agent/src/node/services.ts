import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { type BaseDeps, replaceFile } from "@flotilla/process";
import {
  NodeServiceRequest_Action as Action,
  type NodeService,
  type NodeServiceRequest,
  type ServiceConfig,
  NodeService_State as State,
} from "@flotilla/rpc/node";
import { joinDaemons, type ProcessSpec, Supervised } from "@flotilla/supervisor";
import { enterAsService } from "../sandbox/enter.ts";
import type { Node } from "./node.ts";

const STOP_GRACE_MS = 5000;

/**
 * The processes that the agent supervises: the container runtimes and the kubelet. The kubelet
 * starts everything else.
 */
export class Services {
  readonly all: readonly Supervised[];
  private readonly node: Pick<Node, "config" | "paths" | "sandbox" | "pids">;

  constructor(node: Pick<Node, "config" | "paths" | "sandbox" | "pids">, deps: BaseDeps) {
    this.node = node;
    this.all = node.config.services.map((service) => new Supervised(this.specOf(service), deps));
  }

  find(name: string): Supervised | undefined {
    return this.all.find(({ spec }) => spec.component === name);
  }

  /**
   * Starts the enabled services. A disabled one is only adopted, if it has outlived a previous
   * agent.
   */
  boot(): void {
    for (const service of this.all)
      if (!this.isDisabled(service.spec.component) || service.adoptable()) service.start();
  }

  /**
   * Implements `systemctl`: applies an action to one service, and returns the state of all.
   * @throws UsageError if there is no such one
   */
  async control({ action, name }: NodeServiceRequest): Promise<NodeService[]> {
    if (action !== Action.LIST) {
      const service = this.find(name);
      if (!service) throw new UsageError(`there is no service "${name}"`);
      if (action === Action.ENABLE || action === Action.DISABLE)
        this.setDisabled(name, action === Action.DISABLE);
      else if (action === Action.STOP) await service.stop(STOP_GRACE_MS);
      else if (action === Action.RESTART || !service.process) await service.restart(STOP_GRACE_MS);
    }
    return this.all.map(({ spec, process, isRestarting }) => ({
      name: spec.component,
      state: process ? State.RUNNING : isRestarting ? State.RESTARTING : State.STOPPED,
      pid: process ? this.node.pids.toNode(process.pid) : 0,
      // The record is written when the process starts.
      sinceMs: process
        ? Math.floor(statSync(spec.recordFile, { throwIfNoEntry: false })?.mtimeMs ?? 0)
        : 0,
      command: this.commandOf(this.configOf(spec.component)),
      logFile: resolve("/", relative(this.node.paths.root || "/", spec.logFile)),
      disabled: this.isDisabled(spec.component),
    }));
  }

  private isDisabled(name: string): boolean {
    return existsSync(this.configOf(name).disabledFile);
  }

  private setDisabled(name: string, disabled: boolean): void {
    const { disabledFile } = this.configOf(name);
    if (!disabledFile) throw new UsageError(`"${name}" always starts with this node`);
    if (disabled) {
      mkdirSync(dirname(disabledFile), { recursive: true });
      replaceFile(disabledFile, "");
    } else rmSync(disabledFile, { force: true });
  }

  private configOf(name: string): ServiceConfig {
    const found = this.node.config.services.find((service) => service.name === name);
    if (!found) throw new Error(`the configuration no longer has the service "${name}"`);
    return found;
  }

  private specOf({ name, command, logFile, recordFile, runsOnHost }: ServiceConfig): ProcessSpec {
    const { node } = this;
    return {
      component: name,
      argv: () => {
        const enter = runsOnHost ? [] : enterAsService(node.sandbox);
        return [...enter, ...this.commandOf(this.configOf(name))];
      },
      env: command?.env ?? {},
      logFile,
      recordFile,
      started: (pid) => node.config.cgroup && joinDaemons(node.config.cgroup.name, pid),
    };
  }

  private commandOf({ command, environmentFile, argumentsVariable }: ServiceConfig): string[] {
    const environment =
      environmentFile &&
      unlessErrorCode(["ENOENT", "EIO"], () => readFileSync(environmentFile, "utf8"));
    return [
      ...(command?.argv ?? []),
      ...(environment ? argumentsIn(environment, argumentsVariable) : []),
    ];
  }
}

/**
 * Returns the words of a variable in the text of an environment file, as kubeadm's systemd unit
 * passes them to the kubelet.
 */
export function argumentsIn(text: string, variable: string): string[] {
  const value =
    [...text.matchAll(new RegExp(`^\\s*${variable}=(["']?)(.*)\\1\\s*$`, "gm"))].at(-1)?.[2] ?? "";
  return value.split(/\s+/).filter((word) => word !== "");
}
