import { run } from "@flotilla/process/command.ts";
import type { ProcessId } from "@flotilla/process/proc.ts";
import type { NamespacesSandbox } from "@flotilla/rpc/node";
import { ProcessNamespaces } from "./process-namespaces.ts";
import type { Link, Sandbox } from "./sandbox.ts";

/**
 * A node of `flotilla up`. The agent runs in its network and UTS namespaces. Like the container
 * runtime, it stays outside the node's PID namespace, because Docker and containerd report the
 * host's pids.
 */
export class Namespaces implements Sandbox {
  readonly isDedicated = true;
  private readonly node: string;
  private readonly config: NamespacesSandbox;
  private readonly pidNamespaces: ProcessNamespaces;

  constructor(node: string, config: NamespacesSandbox) {
    this.node = node;
    this.config = config;
    this.pidNamespaces = new ProcessNamespaces(config.pidNamespacesDir);
  }

  async setUp(): Promise<void> {}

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

  pidNamespace(): string {
    return this.pidNamespaces.open(this.node);
  }

  owns({ pid }: ProcessId): boolean {
    return pid === this.pidNamespaces.first(this.node)?.pid;
  }

  close(): void {}
}
