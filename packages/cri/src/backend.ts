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
 * One runtime handler, which runs the pods of one RuntimeClass. The server (server/) turns CRI
 * calls into these methods, and the multiplexer joins several backends. Every id is 64 hex digits.
 * Every method rejects with a CriError.
 */
export interface Backend {
  /** The handler's name, e.g. "docker" or "process". */
  readonly handler: string;
  /**
   * Whether ownsSandbox and ownsContainer need a call to another process. If so, the multiplexer
   * queries the other backends first.
   */
  readonly isLookupExpensive?: boolean;
  version(): Promise<RuntimeVersion>;
  /**
   * Returns RuntimeReady and NetworkReady, and may add others, such as one about limits that can't
   * be enforced.
   */
  conditions(): Promise<RuntimeCondition[]>;
  /** The optional features of this runtime and of this handler. */
  readonly features: RuntimeFeatures;
  readonly handlerFeatures: RuntimeHandlerFeatures;

  ownsSandbox(id: string): Promise<boolean>;
  ownsContainer(id: string): Promise<boolean>;
  runSandbox(config: PodSandboxConfig): Promise<string>;
  /** Stops the sandbox. Also succeeds if the sandbox is already stopped or unknown. */
  stopSandbox(id: string): Promise<void>;
  /** Removes the sandbox and its containers. Idempotent. */
  removeSandbox(id: string): Promise<void>;
  /** Updates the pod-level resource limits. */
  updateSandboxResources(id: string, resources: LinuxContainerResources): Promise<void>;
  sandboxStatus(id: string, verbose: boolean): Promise<PodSandboxStatusResponse>;
  listSandboxes(filter: PodSandboxFilter | undefined): Promise<PodSandbox[]>;

  createContainer(
    sandboxId: string,
    config: ContainerConfig,
    sandbox: PodSandboxConfig,
  ): Promise<string>;
  startContainer(id: string): Promise<void>;
  /**
   * Sends the stop signal (SIGTERM by default), and SIGKILL after `timeoutSeconds` seconds.
   * Succeeds if the container has already exited.
   */
  stopContainer(id: string, timeoutSeconds: number): Promise<void>;
  /** Kills the container first if it is running. Idempotent. */
  removeContainer(id: string): Promise<void>;
  listContainers(filter: ContainerFilter | undefined): Promise<Container[]>;
  containerStatus(id: string, verbose: boolean): Promise<ContainerStatusResponse>;
  /** Subscribes to sandbox and container events. Returns the unsubscribe function. */
  watch(listener: EventListener): () => void;
  updateResources(id: string, resources: LinuxContainerResources): Promise<void>;
  reopenLog(id: string): Promise<void>;
  /**
   * Includes the size of the writable layer. listContainerStats leaves it out, because counting it
   * means a walk through all files.
   */
  containerStats(id: string): Promise<ContainerStats>;
  listContainerStats(filter: ContainerStatsFilter | undefined): Promise<ContainerStats[]>;

  /**
   * Kills the command after `timeoutSeconds` seconds; 0 means no limit.
   * @throws CriError DEADLINE_EXCEEDED if it was killed
   */
  execSync(id: string, command: string[], timeoutSeconds: number): Promise<ExecSyncResponse>;
  exec(id: string, options: StreamOptions & { command: string[] }): Promise<Session>;
  attach(id: string, options: StreamOptions): Promise<Session>;
  /** Connects to 127.0.0.1:`port` inside of the sandbox's network namespace. */
  dial(sandboxId: string, port: number): Promise<Duplex>;

  listImages(image: string): Promise<Image[]>;
  imageStatus(image: string): Promise<Image | undefined>;
  /**
   * Returns the image ID, which CRI calls the image reference.
   * @param signal cancels the pull
   */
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

/** A running exec or attach. Streams that were not requested are undefined. */
export interface Session {
  stdin: Writable | undefined;
  stdout: Readable | undefined;
  stderr: Readable | undefined;
  resize(columns: number, rows: number): void;
  /** Resolves to the exit code. An attach resolves to 0 when the container's output ends. */
  done: Promise<number>;
  /**
   * Closes the streams after the client has disconnected. Also terminates the process of an exec.
   */
  abandon(): void;
}
