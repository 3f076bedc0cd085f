import { type Clock, Queue, type Random, raceAbort, withTimeout } from "@flotilla/base";
import { Gate, type Simulator, SimulatorClock } from "@flotilla/etcd/virtual";
import type { ContainerBackend, ContainerSpec, Exit, Task } from "@flotilla/kubelet/simulated";
import { Code, RpcError } from "@flotilla/rpc";
import { type ContainerConfig, ExecSyncResponse, type PodSandboxConfig } from "@flotilla/rpc/cri";
import { type FileTree, Input, type Mount, type Process } from "@flotilla/shell";
import { NAME_SERVER } from "../network/names.ts";
import type { PodEndpoint, PodNetwork } from "../network/pod-network.ts";
import { bugReporter } from "../virtual/bugs.ts";
import { Container } from "./container.ts";
import { withoutTerminal, withTerminal } from "./entrypoint.ts";
import { ImageStore } from "./registry.ts";

export interface NodeDeps {
  readonly simulator: Simulator;
  readonly node: string;
  /** The node's IP address, which pods on the host network share. */
  readonly address: string;
  readonly disk: FileTree;
  readonly network: PodNetwork;
  /** Resolves an FQDN for the client with this address. */
  lookUp(name: string, client: string): readonly string[];
}

const NDOTS = 5;
const KILLED = 137;

/** Converts a CRI limit, where 0 means unlimited, to a number of bytes. */
const normalizeLimit = (limitBytes: number): number => limitBytes || Number.POSITIVE_INFINITY;

function resolvConf({ dnsConfig }: PodSandboxConfig): string {
  const { searches = [], servers = [], options = [] } = dnsConfig ?? {};
  return `search ${searches.join(" ")}\n${servers.map((server) => `nameserver ${server}\n`).join("")}options ${options.join(" ")}\n`;
}

/** Runs a node's containers with the simulated executables of their images. */
export class NodeContainers implements ContainerBackend {
  readonly disk: FileTree;
  readonly images: ImageStore;
  readonly clock: Clock;
  private readonly deps: NodeDeps;
  private readonly random: Random;
  private readonly gate: Gate;
  private readonly endpoints = new Map<string, PodEndpoint>();
  private readonly all = new Map<
    string,
    { readonly container: Container; readonly typed: Queue<string> }
  >();

  constructor(deps: NodeDeps) {
    this.deps = deps;
    this.disk = deps.disk;
    this.gate = new Gate(deps.simulator);
    this.clock = new SimulatorClock(this.gate.timeline);
    this.random = deps.simulator.random;
    this.images = new ImageStore(this.clock);
  }

  find(id: string): Container | undefined {
    return this.all.get(id)?.container;
  }

  /** Returns the stdin of a container's main process. */
  typed(id: string): Queue<string> | undefined {
    return this.all.get(id)?.typed;
  }

  /** Connects or disconnects the node's own address. */
  setPower(isOn: boolean): void {
    if (isOn) {
      this.getEndpoint(this.deps.address);
    } else {
      this.released(this.deps.address);
    }
  }

  pause(): void {
    this.gate.pause();
  }

  resume(): void {
    this.gate.resume();
  }

  run({ id, sandbox, config, address }: ContainerSpec, exited: (exit: Exit) => void): Task {
    const name = config.image?.image ?? "";
    const image = this.images.find(name);
    if (!image) throw new RpcError(Code.NOT_FOUND, `image "${name}" not found`);

    const typed = new Queue<string>();
    if (!config.stdin) typed.end();
    const { command, args, envs, tty } = config;
    // The pod's `command` also overrides the image's default arguments.
    const argv =
      command.length > 0
        ? [...command, ...args]
        : [...(image.command ?? []), ...(args.length > 0 ? args : (image.args ?? []))];
    const hostname = sandbox.hostname || this.deps.node;

    const container = new Container({
      clock: this.clock,
      random: this.random,
      image,
      hostname,
      variables: new Map([
        ["PATH", "/usr/local/bin:/usr/bin:/bin"],
        ["HOME", "/root"],
        ["HOSTNAME", hostname],
        ...Object.entries(image.variables ?? {}),
        ...envs.map(({ key, value }) => [key, value] as const),
      ]),
      volumes: this.buildMounts(config),
      files: { "/etc/hostname": `${hostname}\n`, "/etc/resolv.conf": resolvConf(sandbox) },
      dir: config.workingDir || "/",
      network: this.deps.network,
      endpoint: this.getEndpoint(address ?? this.deps.address),
      lookUp: (host) => this.lookUp(host, sandbox, address ?? this.deps.address),
      hasReadOnlyRoot: config.linux?.securityContext?.readonlyRootfs ?? false,
      memoryLimitBytes: normalizeLimit(Number(config.linux?.resources?.memoryLimitInBytes ?? 0)),
      reportBug: bugReporter(this.deps.simulator),
      first: (one, started) => (tty ? withTerminal : withoutTerminal)(one, argv, typed, started),
    });
    this.all.set(id, { container, typed });

    const startError = container.startError(argv[0]);
    if (startError === undefined) void container.run().then(exited);
    return {
      startError,
      log: container.log,
      terminate: () => container.stop(),
      kill: () => container.kill(),
      exec: (probe, timeoutSeconds) => this.exec(container, probe, timeoutSeconds),
      limitMemory(limitBytes) {
        container.memoryLimitBytes = normalizeLimit(limitBytes);
      },
      usage: () => ({ cores: container.cores, memoryBytes: container.memoryBytes }),
    };
  }

  released(address: string): void {
    const endpoint = this.endpoints.get(address);
    if (endpoint) this.deps.network.leave(endpoint);
    this.endpoints.delete(address);
  }

  removed(id: string): void {
    this.all.delete(id);
  }

  /**
   * Returns a container's mounts by path. Outer mount points come first, so that they don't cover
   * inner ones.
   * @throws RpcError if a source is missing
   */
  private buildMounts({ mounts }: ContainerConfig): Map<string, Mount> {
    const sorted = mounts.toSorted((a, b) => a.containerPath.length - b.containerPath.length);
    return new Map(
      sorted.map(({ containerPath, hostPath, readonly }) => {
        const entry = this.disk.find(hostPath);
        if (!entry) {
          throw new RpcError(
            Code.UNKNOWN,
            `failed to stat "${hostPath}": no such file or directory`,
          );
        }
        return [containerPath, { entry, readOnly: readonly }];
      }),
    );
  }

  private async exec(
    container: Container,
    command: string[],
    timeoutSeconds: number,
  ): Promise<ExecSyncResponse> {
    const startErrorText = container.startError(command[0]);
    if (startErrorText) {
      throw new RpcError(Code.UNKNOWN, `failed to exec in container: ${startErrorText}`);
    }
    let text = "";
    let process: Process | undefined;
    const output = { write: (more: string) => void (text += more) };
    const exited = container.start(
      command,
      { input: Input.of(""), output, errors: output },
      (started) => {
        process = started;
      },
    );
    try {
      const exitCode = await (timeoutSeconds > 0
        ? withTimeout(this.clock, timeoutSeconds * 1000, (signal) => raceAbort(signal, exited))
        : exited);
      return ExecSyncResponse.create({ stdout: Buffer.from(text), exitCode });
    } catch (error) {
      if ((error as Error).name !== "TimeoutError") throw error;
      process?.kill(KILLED);
      throw new RpcError(Code.DEADLINE_EXCEEDED, "command timed out", {}, { cause: error });
    }
  }

  private getEndpoint(address: string): PodEndpoint {
    const endpoint = this.endpoints.get(address) ?? {
      address,
      node: this.deps.node,
      enter: this.gate.enter,
    };
    this.endpoints.set(address, endpoint);
    this.deps.network.join(endpoint);
    return endpoint;
  }

  /**
   * Applies the search domains of resolv.conf. They are tried first if the name has fewer than
   * NDOTS dots.
   */
  private lookUp(name: string, { dnsConfig }: PodSandboxConfig, client: string): readonly string[] {
    const { searches = [], servers = [] } = dnsConfig ?? {};
    // No other name server exists.
    if (!servers.includes(NAME_SERVER)) return [];
    const plain = name.replace(/\.$/, "");
    const more = searches.map((domain) => `${plain}.${domain}`);
    const names = name.endsWith(".")
      ? [plain]
      : plain.split(".").length > NDOTS
        ? [plain, ...more]
        : [...more, plain];
    for (const each of names) {
      const found = this.deps.lookUp(each, client);
      if (found.length > 0) return found;
    }
    return [];
  }
}
