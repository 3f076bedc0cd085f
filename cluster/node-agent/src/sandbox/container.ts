import { type ChildProcess, spawn } from "node:child_process";
import type { Clock, Logger } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";
import { type ProcessId, readNamespaceId, readStat } from "@flotilla/process/proc.ts";
import type { ContainerSandbox } from "@flotilla/rpc/node";
import { ContainerLink } from "./container-link.ts";
import type { NodeDevices } from "./devices.ts";
import { enterNamespaces } from "./enter.ts";
import { mountRoot, type NodeRoot, type RootSource, unmountVolumes } from "./root-file-system.ts";
import type { Link, Sandbox } from "./sandbox.ts";

/**
 * A node of Docker Compose. The container's mount namespace gets the node's root, so that
 * `docker compose exec` enters the node. The agent runs in a copy, which still has the volume.
 */
export class Container implements Sandbox {
  readonly isDedicated = true;
  readonly hasPidNamespace = false;
  readonly devices: NodeDevices;
  private readonly config: ContainerSandbox;
  private readonly getRoot: () => RootSource;
  private readonly initPid: number;
  private isMounted = false;
  private readonly logFiles: readonly string[];
  private readonly log: Logger;
  private readonly containerLink: ContainerLink;
  private isSetUp = false;
  private tail: ChildProcess | undefined;

  /** @param logFiles the files whose new lines are copied to the container's log */
  constructor(
    config: ContainerSandbox,
    getRoot: () => RootSource,
    devices: NodeDevices,
    logFiles: readonly string[],
    deps: { clock: Clock; log: Logger; containerPid?: number | undefined },
  ) {
    const { containerPid } = deps;
    if (!containerPid || readNamespaceId(containerPid, "mnt") === readNamespaceId("self", "mnt")) {
      throw new Error("--container-pid must name a process in another mount namespace");
    }

    this.initPid = containerPid;
    this.getRoot = getRoot;
    this.config = config;
    this.devices = devices;
    this.logFiles = logFiles;
    this.log = deps.log;
    this.containerLink = new ContainerLink(deps);

    // The agent mounts the node's volumes for snapshots, also before the node's first boot.
    devices.claim();
    devices.loopRange?.createFiles();
  }

  async setUp(): Promise<void> {
    if (!this.isSetUp) await this.setUpContainer();
    if (this.isMounted) return;
    this.devices.restrictContainer();
    mountRoot(this.root, this.log);
    this.isMounted = true;
  }

  async tearDown(): Promise<void> {
    if (this.isMounted) unmountVolumes(this.root);
    this.isMounted = false;
    this.devices.detachLoopDevices();
  }

  init(): ProcessId | undefined {
    return this.isMounted ? readStat(this.initPid) : undefined;
  }

  enter(): string[] {
    if (!this.isMounted) throw new Error("the node is not running");
    return enterNamespaces(this.initPid, ["--mount"]);
  }

  private get root(): NodeRoot {
    const { loopRange } = this.devices;
    return { ...this.getRoot(), initPid: this.initPid, hasOwnProc: false, loopRange };
  }

  private async setUpContainer(): Promise<void> {
    await this.containerLink.configure({ addresses: this.config.addresses });
    await run(["sh", "-eu"], { stdin: this.config.setupScript });
    this.isSetUp = true;
    // It follows the files by name, and retries those that don't exist yet.
    this.tail = spawn("tail", ["--quiet", "--lines=0", "-F", ...this.logFiles], {
      stdio: ["ignore", "inherit", "ignore"],
    });
    this.tail.on("error", (error) =>
      this.log.warn("could not copy the services' logs to the container's", { error }),
    );
  }

  link(): Link | undefined {
    return this.containerLink.link;
  }

  setLink(state: "up" | "down"): Promise<void> {
    return this.containerLink.set(state);
  }

  owns(): boolean {
    return false;
  }

  close(): void {
    this.containerLink.close();
    this.tail?.kill();
    this.devices.close();
  }
}
