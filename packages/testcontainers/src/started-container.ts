import { AbstractStartedContainer } from "testcontainers";
import { authorityOf, portOf, withServer } from "./kubeconfig.ts";
import { reachableHost } from "./reachable.ts";

export interface CutOptions {
  /** When the connection works again, unless it is healed before. The default is 60 seconds. */
  readonly for_s?: number;
  /** If true, only what the first machine sends to the second one is lost. */
  readonly oneWay?: boolean;
}

/** A fault that lasts until it is healed. */
export interface Fault {
  readonly id: string;
  heal(): Promise<void>;
}

/**
 * A running cluster in a container, which `FlotillaContainer` or Docker Compose has started. Targets are machines ("worker1"),
 * components ("etcd@cp1", "kubelet@worker2") and leaders ("etcd-leader", "scheduler-leader", "controller-manager-leader").
 */
export class StartedFlotillaContainer extends AbstractStartedContainer {
  /**
   * Returns a kubeconfig.
   * @param host where the kubeconfig's users reach the ports that Docker publishes. By default, it is for this machine: "localhost" if
   * the cluster answers there, or else the address that Testcontainers supposes.
   */
  async getKubeConfig(host?: string): Promise<string> {
    const inside = await this.flotilla("kubeconfig");
    const port = this.getMappedPort(portOf(inside));
    // In a container, Testcontainers supposes the gateway of Docker's network, where ports that are only for localhost don't answer.
    const local = host ?? (await reachableHost(["localhost", this.getHost()], port, authorityOf(inside)));
    return withServer(inside, local ?? this.getHost(), port);
  }

  /** Returns a kubeconfig for containers in the same Docker network, where this container has this name. */
  async getAliasedKubeConfig(networkAlias: string): Promise<string> {
    const inside = await this.flotilla("kubeconfig");
    return withServer(inside, networkAlias, portOf(inside));
  }

  /** Ends a component, or everything on a machine, with SIGKILL. Components come back by themselves, as after a crash. */
  async kill(target: string): Promise<void> {
    await this.flotilla("kill", target);
  }

  /** Freezes a component or a machine until `resume` is called. */
  async pause(target: string): Promise<void> {
    await this.flotilla("pause", target);
  }

  async resume(target: string): Promise<void> {
    await this.flotilla("resume", target);
  }

  /** Lets nothing get from one machine to the other. */
  async cut(from: string, to: string, { for_s = 60, oneWay = false }: CutOptions = {}): Promise<Fault> {
    const command = ["chaos", "inject", "cut", from, to, `--for=${for_s}s`, ...(oneWay ? ["--one-way"] : [])];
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
    if (exitCode !== 0) throw new Error(`flotilla ${args.join(" ")} has failed: ${stdout}${stderr}`);
    return stdout;
  }
}
