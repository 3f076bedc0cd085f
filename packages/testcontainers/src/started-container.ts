import { AbstractStartedContainer } from "testcontainers";
import { getCaCertificate, getPort, withServer } from "./kubeconfig.ts";
import { reachableHost } from "./reachable.ts";

export interface PartitionOptions {
  /** How long the partition lasts, unless it is healed earlier. The default is 60 seconds. */
  readonly forSeconds?: number;
  /** If true, only packets from the first node to the second are dropped. */
  readonly oneWay?: boolean;
}

/** A fault that lasts until it is healed. */
export interface Fault {
  readonly id: string;
  heal(): Promise<void>;
}

/**
 * A running cluster in a container, started by `FlotillaContainer` or Docker Compose. Targets are
 * nodes ("worker1"), components ("etcd@cp1", "kubelet@worker2") and leaders ("etcd-leader",
 * "scheduler-leader", "controller-manager-leader").
 */
export class StartedFlotillaContainer extends AbstractStartedContainer {
  /**
   * Returns a kubeconfig.
   * @param host where clients reach Docker's published ports. Defaults to "localhost" if the
   *   cluster is reachable there, and otherwise to the address that Testcontainers detects.
   */
  async getKubeConfig(host?: string): Promise<string> {
    const inside = await this.flotilla("kubeconfig");
    const port = this.getMappedPort(getPort(inside));
    // Inside a container, Testcontainers uses the Docker network's gateway, where ports bound to
    // localhost are unreachable.
    const local =
      host ?? (await reachableHost(["localhost", this.getHost()], port, getCaCertificate(inside)));
    return withServer(inside, local ?? this.getHost(), port);
  }

  /**
   * Returns a kubeconfig for containers in the same Docker network, where this container has this
   * name.
   */
  async getAliasedKubeConfig(networkAlias: string): Promise<string> {
    const inside = await this.flotilla("kubeconfig");
    return withServer(inside, networkAlias, getPort(inside));
  }

  /**
   * Sends SIGKILL to a component, or to every process on a node. Components restart automatically,
   * as after a crash.
   */
  async kill(target: string): Promise<void> {
    await this.flotilla("kill", target);
  }

  /** Freezes a component or a node until `resume` is called. */
  async pause(target: string): Promise<void> {
    await this.flotilla("pause", target);
  }

  async resume(target: string): Promise<void> {
    await this.flotilla("resume", target);
  }

  /** Partitions two nodes from each other. */
  async partition(
    from: string,
    to: string,
    { forSeconds = 60, oneWay = false }: PartitionOptions = {},
  ): Promise<Fault> {
    const command = [
      "chaos",
      "inject",
      "partition",
      from,
      to,
      `--for=${forSeconds}s`,
      ...(oneWay ? ["--one-way"] : []),
    ];
    const { id } = JSON.parse(await this.flotilla(...command, "-o", "json")) as { id: string };
    return { id, heal: async () => void (await this.flotilla("chaos", "stop", id)) };
  }

  /**
   * Runs any command of `flotilla` in the container, such as `flotilla("status")`.
   * @returns what it prints
   * @throws Error with the command's messages if it fails
   */
  async flotilla(...args: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.exec(["flotilla", ...args]);
    if (exitCode !== 0) {
      throw new Error(`flotilla ${args.join(" ")} has failed: ${stdout}${stderr}`);
    }
    return stdout;
  }
}
