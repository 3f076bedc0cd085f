import type { Clock, Logger } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";
import type { ProcessId } from "@flotilla/process/proc.ts";
import type { NamespacesSandbox } from "@flotilla/rpc/node";
import { terminateProcess } from "@flotilla/supervisor";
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
  private readonly node: string;
  private readonly config: NamespacesSandbox;
  private readonly getRoot: () => RootSource;
  private readonly deps: { clock: Clock; log: Logger };
  private readonly namespaces: ProcessNamespaces;

  constructor(
    node: string,
    config: NamespacesSandbox,
    getRoot: () => RootSource,
    deps: { clock: Clock; log: Logger },
  ) {
    this.node = node;
    this.config = config;
    this.getRoot = getRoot;
    this.deps = deps;
    this.namespaces = new ProcessNamespaces(config.pidNamespacesDir);
  }

  /** It adopts the process 1 of a previous agent. */
  async setUp(): Promise<void> {
    if (this.init()) return;
    const { clock, log } = this.deps;
    await this.namespaces.create(this.node, clock, (initPid) =>
      mountRoot({ ...this.getRoot(), initPid, hasOwnProc: true }, log),
    );
  }

  async tearDown(): Promise<void> {
    const init = this.init();
    if (init) await terminateProcess(this.deps.clock, init, 0);
  }

  init(): ProcessId | undefined {
    return this.namespaces.first(this.node);
  }

  enter(flags: readonly string[] = []): string[] {
    const init = this.init();
    if (!init) throw new Error(`${this.node} is not running`);
    return enterNamespaces(init.pid, ["--mount", "--ipc", "--pid", ...flags]);
  }

  link(): Link {
    return { device: "eth0", macAddress: this.config.macAddress };
  }

  /**
   * The node's own end of the veth pair only loses its carrier, so it keeps its addresses and
   * routes.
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

  close(): void {}
}
