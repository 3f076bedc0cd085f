import type { Duplex, Readable, Writable } from "node:stream";
import type {
  AuthConfig,
  Container,
  ContainerConfig,
  ContainerFilter,
  ContainerStats,
  ContainerStatsFilter,
  ContainerStatusResponse,
  ExecSyncResponse,
  FilesystemUsage,
  Image,
  LinuxContainerResources,
  PodSandbox,
  PodSandboxConfig,
  PodSandboxFilter,
  PodSandboxStatusResponse,
  RuntimeCondition,
  RuntimeFeatures,
  RuntimeHandlerFeatures,
} from "@flotilla/rpc/cri";
import type { EventListener } from "./events.ts";

/**
 * One runtime handler, which runs the pods of one RuntimeClass. The server (server/) turns CRI calls into these methods, and the
 * multiplexer joins several backends. Every id is 64 hex digits. Every method rejects with a CriError.
 */
export interface Backend {
  /** The handler's name, e.g. "docker" or "process". */
  readonly handler: string;
  /** Whether ownsSandbox and ownsContainer have to call another process. The multiplexer asks the other backends first then. */
  readonly costlyLookup?: boolean;
  version(): Promise<RuntimeVersion>;
  /** Returns RuntimeReady and NetworkReady, and may add others, such as one about limits that can't be enforced. */
  conditions(): Promise<RuntimeCondition[]>;
  /** The optional abilities of this runtime, and those of this handler. */
  readonly features: RuntimeFeatures;
  readonly handlerFeatures: RuntimeHandlerFeatures;

  ownsSandbox(id: string): Promise<boolean>;
  ownsContainer(id: string): Promise<boolean>;
  runSandbox(config: PodSandboxConfig): Promise<string>;
  /** Succeeds also if the sandbox is stopped already or unknown. */
  stopSandbox(id: string): Promise<void>;
  /** Removes the sandbox and its containers. Succeeds also if the sandbox is unknown. */
  removeSandbox(id: string): Promise<void>;
  /** Changes the limits of a pod as a whole. */
  updateSandboxResources(id: string, resources: LinuxContainerResources): Promise<void>;
  sandboxStatus(id: string, verbose: boolean): Promise<PodSandboxStatusResponse>;
  listSandboxes(filter: PodSandboxFilter | undefined): Promise<PodSandbox[]>;

  createContainer(sandboxId: string, config: ContainerConfig, sandbox: PodSandboxConfig): Promise<string>;
  startContainer(id: string): Promise<void>;
  /**
   * Sends the stop signal (SIGTERM by default), and SIGKILL after `timeout_s` seconds. Succeeds also if the container has ended.
   */
  stopContainer(id: string, timeout_s: number): Promise<void>;
  /** Kills the container first if it runs. Succeeds also if the container is unknown. */
  removeContainer(id: string): Promise<void>;
  listContainers(filter: ContainerFilter | undefined): Promise<Container[]>;
  containerStatus(id: string, verbose: boolean): Promise<ContainerStatusResponse>;
  /** Reports what happens to sandboxes and containers from now on. Returns a function that ends this. */
  watch(listener: EventListener): () => void;
  updateResources(id: string, resources: LinuxContainerResources): Promise<void>;
  reopenLog(id: string): Promise<void>;
  /**
   * Includes the size of the writable layer. listContainerStats leaves it out, because counting it means a walk through all
   * files.
   */
  containerStats(id: string): Promise<ContainerStats>;
  listContainerStats(filter: ContainerStatsFilter | undefined): Promise<ContainerStats[]>;

  /** Kills the command after `timeout_s` seconds; 0 means no limit. @throws CriError DEADLINE_EXCEEDED if it was killed */
  execSync(id: string, command: string[], timeout_s: number): Promise<ExecSyncResponse>;
  exec(id: string, options: StreamOptions & { command: string[] }): Promise<Session>;
  attach(id: string, options: StreamOptions): Promise<Session>;
  /** Connects to 127.0.0.1:`port` inside of the sandbox's network namespace. */
  dial(sandboxId: string, port: number): Promise<Duplex>;

  listImages(image: string): Promise<Image[]>;
  imageStatus(image: string): Promise<Image | undefined>;
  /** Returns the image's id, which CRI calls its reference. @param signal ends the pull, since nobody needs the image any more */
  pullImage(image: string, auth: AuthConfig | undefined, signal: AbortSignal): Promise<string>;
  removeImage(image: string): Promise<void>;
  imageFsInfo(): Promise<FilesystemUsage[]>;
  close(): Promise<void>;
}

export interface RuntimeVersion {
  name: string;
  version: string;
}

export interface StreamOptions {
  tty: boolean;
  stdin: boolean;
  stdout: boolean;
  stderr: boolean;
}

/** A running exec or attach. Streams that were not asked for are undefined. */
export interface Session {
  stdin: Writable | undefined;
  stdout: Readable | undefined;
  stderr: Readable | undefined;
  resize(columns: number, rows: number): void;
  /** Resolves to the exit code. An attach resolves to 0 when the container's output ends. */
  done: Promise<number>;
  /** Closes the streams after the client has disconnected. The process of an exec is ended too. */
  abandon(): void;
}
