import type { LogSource } from "@flotilla/cri/log-stream.ts";
import type { ContainerConfig, PodSandboxConfig } from "@flotilla/rpc/cri";
import type { Runtime } from "../cri/runtime.ts";

export interface Exit {
  readonly exitCode: number;
  readonly reason: "Completed" | "Error" | "OOMKilled" | "StartError";
  readonly message?: string;
}

export interface ContainerSpec {
  readonly id: string;
  readonly sandbox: PodSandboxConfig;
  readonly config: ContainerConfig;
  /** The pod's IP address, or undefined if it uses the node's network. */
  readonly address: string | undefined;
}

/** A container that has been started. */
export interface Task {
  /** Why the container's command couldn't be executed. Nothing runs then. */
  readonly startError?: string | undefined;
  /** The container's log. Undefined if the container has no output. */
  readonly log?: LogSource;
  /** Sends SIGTERM. SIGKILL follows after the grace period. */
  terminate(graceMs: number): void;
  kill(): void;
  /**
   * Runs a command in the container. A timeout of 0 means none.
   * @throws RpcError
   */
  exec(command: string[], timeoutSeconds: number): ReturnType<Runtime["execSync"]>;
  /** Changes the memory limit. 0 means none. */
  limitMemory(limitBytes: number): void;
  usage(): { cores: number; memoryBytes: number };
}

/**
 * Runs the containers of a simulated runtime, as runc does for containerd, and has their images.
 */
export interface ContainerBackend {
  readonly images: Pick<Runtime, "imageStatus" | "listImages" | "pullImage" | "removeImage">;
  run(spec: ContainerSpec, exited: (exit: Exit) => void): Task;
  /** Called when a sandbox has stopped and released its address. */
  released?(address: string): void;
  /** Called when a container has been removed. */
  removed?(id: string): void;
}
