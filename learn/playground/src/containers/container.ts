import { beforeFirst, type Clock, isNonEmpty, type NonEmpty, type Random } from "@flotilla/base";
import type { Exit } from "@flotilla/kubelet/simulated";
import {
  File,
  FileTree,
  type Mount,
  NOT_FOUND,
  PROGRAMS,
  Process,
  Processes,
  type Program,
  type Streams,
  type System,
} from "@flotilla/shell";
import {
  type HttpRequest,
  type HttpResponse,
  NetworkError,
  type PodEndpoint,
  type PodNetwork,
  type Server,
} from "../network/pod-network.ts";
import type { ContainerApi, Image } from "./image.ts";
import { ContainerLog } from "./log.ts";
import { CONTAINER_PROGRAMS } from "./programs/index.ts";

export interface ContainerOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly image: Image;
  readonly dir: string;
  readonly variables: ReadonlyMap<string, string>;
  readonly hostname: string;
  /** Volume mounts, by mount path. */
  readonly volumes: ReadonlyMap<string, Mount>;
  readonly files: Readonly<Record<string, string>>;
  readonly hasReadOnlyRoot?: boolean;
  readonly endpoint: PodEndpoint;
  readonly network: PodNetwork;
  /** Resolves a host name. */
  readonly lookUp: (name: string) => readonly string[];
  readonly memoryLimitBytes: number;
  readonly reportBug: System["reportBug"];
  /** Starts the main process (PID 1) and returns its exit code. */
  readonly first: (container: Container, started: (process: Process) => void) => Promise<number>;
}

/** The default memory usage of a process. */
const MEMORY_BYTES = 2 << 20;
const KILLED = 137;

/** A simulated container: a file system, processes and a network. */
export class Container {
  readonly log: ContainerLog;
  readonly system: System;
  private readonly options: ContainerOptions;
  readonly api: ContainerApi;
  private readonly memory = new Map<Process, number>();
  private readonly cpuUsage = new Map<Process, number>();
  memoryLimitBytes: number;
  private mainProcess: Process | undefined;
  private isOutOfMemory = false;

  constructor(options: ContainerOptions) {
    const { clock, random, hostname, reportBug } = options;
    this.options = options;
    this.memoryLimitBytes = options.memoryLimitBytes;
    this.log = new ContainerLog(clock);
    this.api = this.createApi();
    this.system = {
      clock,
      random,
      hostname,
      reportBug,
      files: this.makeFiles(),
      processes: new Processes(),
      program: (name) => this.program(name),
    };
  }

  /** Runs the main process. When it exits, kills all other processes and resolves. */
  async run(): Promise<Exit> {
    const exitCode = await this.options.first(this, (process) => {
      this.mainProcess = process;
    });
    for (const process of this.system.processes.values()) process.kill(KILLED);
    this.log.end();
    return {
      exitCode,
      reason: this.isOutOfMemory ? "OOMKilled" : exitCode === 0 ? "Completed" : "Error",
    };
  }

  /** Starts another process in the container. Returns its exit code. */
  start(
    argv: readonly string[],
    streams: Streams,
    started: (process: Process) => void = () => {},
  ): Promise<number> {
    return this.open(argv, streams, (process) => {
      started(process);
      const program = this.program(argv[0] ?? "");
      if (program) return program.run(process);
      streams.errors.write(`${this.startError(argv[0])}\n`);
      return NOT_FOUND;
    });
  }

  /** Runs a function as a new process. */
  open(
    argv: readonly string[],
    streams: Streams,
    fn: (process: Process) => number | Promise<number>,
  ): Promise<number> {
    const { variables, dir } = this.options;
    const process = new Process({ ...streams, system: this.system, words: argv, variables, dir });
    return process.run(() => fn(process));
  }

  /** Returns why an executable can't be started, or undefined if it can. */
  startError(name = ""): string | undefined {
    return this.program(name)
      ? undefined
      : `exec: ${JSON.stringify(name)}: executable file not found in $PATH`;
  }

  /** Sends SIGTERM to the main process. */
  stop(): void {
    this.mainProcess?.send("TERM");
  }

  kill(): void {
    this.mainProcess?.kill(KILLED);
  }

  get memoryBytes(): number {
    return [...this.system.processes.values()].reduce(
      (sum, process) => sum + (this.memory.get(process) ?? MEMORY_BYTES),
      0,
    );
  }

  /** Returns the container's CPU usage in cores. */
  get cores(): number {
    return [...this.system.processes.values()].reduce(
      (sum, process) => sum + (this.cpuUsage.get(process) ?? 0),
      0,
    );
  }

  private program(name: string): Program | undefined {
    const { image } = this.options;
    const plain = name.replace(/^\/(usr\/)?(local\/)?s?bin\//, "");
    const api = [...(image.programs ?? []), ...(image.isBare ? [] : CONTAINER_PROGRAMS)].find(
      ({ names }) => names.includes(plain),
    );
    if (api) return { names: api.names, run: (process) => api.run(process, this.api) };
    if (image.isBare) return undefined;
    const known = PROGRAMS.find(({ names }) => names.includes(plain));
    const script = name.includes("/") ? name : `/bin/${name}`;
    if (known || !script.startsWith("/") || !(this.system.files.find(script) instanceof File)) {
      return known;
    }
    const shell = PROGRAMS.find(({ names }) => names.includes("sh"));
    return (
      shell && {
        names: [name],
        run(process) {
          process.words = ["sh", script, ...process.args];
          return shell.run(process);
        },
      }
    );
  }

  private makeFiles(): FileTree {
    const { image, volumes, files } = this.options;
    const tree = new FileTree();
    for (const path of [
      "/bin",
      "/dev",
      "/etc",
      "/proc",
      "/root",
      "/tmp",
      "/var",
      "/www",
      ...(image.directories ?? []),
    ]) {
      tree.mkdirAll(path);
    }
    for (const [path, text] of Object.entries({ ...image.files, ...files })) {
      tree.put(path, new File(text));
    }
    const names = image.isBare
      ? []
      : [...PROGRAMS, ...CONTAINER_PROGRAMS].flatMap((program) => program.names);
    for (const name of [...names, ...(image.programs ?? []).flatMap((program) => program.names)]) {
      if (!tree.find(`/bin/${name}`)) tree.put(`/bin/${name}`, new File("", { isProgram: true }));
    }
    tree.mount(volumes, { readOnlyRoot: this.options.hasReadOnlyRoot });
    return tree;
  }

  /** Returns the IPv4 address that /etc/hosts has for a name. */
  private inHostsFile(name: string): [string] | undefined {
    const file = this.system.files.find("/etc/hosts");
    for (const line of file instanceof File ? file.text.split("\n") : []) {
      const [address = "", ...names] = beforeFirst(line, "#").trim().split(/\s+/);
      if (names.includes(name) && !address.includes(":")) return [address];
    }
    return undefined;
  }

  private createApi(): ContainerApi {
    const resolve = (name: string): Readonly<NonEmpty<string>> => {
      if (name === "localhost" || name === "[::1]") return ["127.0.0.1"];
      if (/^\d+(\.\d+){3}$/.test(name)) return [name];
      const found = this.inHostsFile(name) ?? this.options.lookUp(name);
      if (!isNonEmpty(found)) throw new NetworkError(`bad address '${name}'`);
      return found;
    };

    const connect = <T>(
      host: string,
      port: number,
      use: (server: Server, client: string) => T | Promise<T>,
    ): Promise<T> => {
      const { network, endpoint } = this.options;
      return network.reach(endpoint, resolve(host)[0], port, use);
    };

    return {
      resolve,
      address: this.options.endpoint.address,
      listen: (process, port, server) => {
        const close = this.options.network.listen(this.options.endpoint, port, server);
        process.onExit(close);
      },
      http: async (
        host,
        port,
        { method = "GET", path = "/", headers = {}, body = "" }: Partial<HttpRequest>,
      ): Promise<HttpResponse> =>
        connect(host, port, (server, client) => {
          if (!server.http) throw new NetworkError("Connection reset by peer");
          return server.http({ method, path, headers, body }, client);
        }),
      command: async (host, port, words) =>
        connect(host, port, (server, client) => {
          if (!server.command) throw new NetworkError("Connection reset by peer");
          return server.command(words, client);
        }),
      connect: async (host, port) => connect(host, port, () => {}),
      ping: (address, onReply) =>
        this.options.network.ping(this.options.endpoint, address, onReply),
      components: this.options.network.components,
      dial: (target, _tls, events) => {
        const { hostname, port } = new URL(target);
        return this.options.network.dial(
          this.options.endpoint,
          resolve(hostname)[0],
          Number(port),
          events,
        );
      },
      setMemory: (process, memoryBytes) => {
        this.memory.set(process, memoryBytes);
        if (this.memoryBytes <= this.memoryLimitBytes) return;
        this.isOutOfMemory = true;
        this.kill();
      },
      setCpu: (process, cores) => void this.cpuUsage.set(process, cores),
    };
  }
}
