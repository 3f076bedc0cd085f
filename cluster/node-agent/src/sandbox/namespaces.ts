import type { Clock, Logger } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";
import type { ProcessId } from "@flotilla/process/proc.ts";
import type { NamespacesSandbox } from "@flotilla/rpc/node";
import { terminateProcess } from "@flotilla/supervisor";
import type { NodeDevices } from "./devices.ts";
import { enterNamespaces } from "./enter.ts";
import { ProcessNamespaces } from "./process-namespaces.ts";
import { mountRoot, type RootSource } from "./root-file-system.ts";
import type { Link, Sandbox } from "./sandbox.ts";

/**
 * A node of `flotilla up`. The agent runs in its network and UTS namespaces, which outlast a power
 * failure. Its PID, mount and IPC namespaces are new at each boot.
 */
export class Namespaces implements Sandbox {
  readonly isDedicated = true;
  readonly hasPidNamespace = true;
  readonly devices: NodeDevices;
  private readonly node: string;
  private readonly config: NamespacesSandbox;
  private readonly getRoot: () => RootSource;
  private readonly deps: { clock: Clock; log: Logger };
  private readonly namespaces: ProcessNamespaces;

  constructor(
    node: string,
    config: NamespacesSandbox,
    getRoot: () => RootSource,
    devices: NodeDevices,
    deps: { clock: Clock; log: Logger },
  ) {
    this.node = node;
    this.config = config;
    this.getRoot = getRoot;
    this.devices = devices;
    this.deps = deps;
    this.namespaces = new ProcessNamespaces(config.pidNamespacesDir);
    // A node that a previous agent has started can be entered before this one powers it on.
    if (this.init()) this.prepareDevices();
  }

  /**
   * Creates the node's namespaces and root file system, or adopts the ones that a previous agent
   * created.
   */
  async setUp(): Promise<void> {
    this.prepareDevices();
    if (this.init()) return;
    const { clock, log } = this.deps;
    const { loopRange } = this.devices;
    const prepare = (initPid: number) =>
      mountRoot({ ...this.getRoot(), initPid, hasOwnProc: true, loopRange }, log);
    await this.namespaces.create(this.node, clock, prepare, loopRange?.markerPath);
  }

  private prepareDevices(): void {
    this.devices.claim(this.init()?.pid);
    this.devices.restrictNodeCgroup();
  }

  async tearDown(): Promise<void> {
    const init = this.init();
    if (init) await terminateProcess(this.deps.clock, init, 0);
    this.devices.detachLoopDevices();
  }

  init(): ProcessId | undefined {
    return this.namespaces.first(this.node);
  }

  enter(flags: readonly string[] = []): string[] {
    const init = this.init();
    if (!init) throw new Error(`${this.node} is not running`);
    return [
      ...this.devices.enter(),
      ...enterNamespaces(init.pid, ["--mount", "--ipc", "--pid", ...flags]),
    ];
  }

  link(): Link {
    return { device: "eth0", macAddress: this.config.macAddress };
  }

  /**
   * Brings the node's port on the bridge up or down. The node's own end of the veth pair only loses
   * its carrier, so it keeps its addresses and routes.
   */
  async setLink(state: "up" | "down"): Promise<void> {
    await run([
      "nsenter",
      `--net=${this.config.bridgeNetwork}`,
      "ip",
      "link",
      "set",
      this.config.bridgePort,
      state,
    ]);
  }

  owns({ pid }: ProcessId): boolean {
    return pid === this.init()?.pid;
  }

  close(): void {
    this.devices.close();
  }
}
