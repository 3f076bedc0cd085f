import type { NonEmpty } from "@flotilla/base";
import type { SimNetwork } from "@flotilla/etcd/virtual";
import type { Dial } from "@flotilla/rpc";
import type { Process, Program } from "@flotilla/shell";
import type { HttpRequest, HttpResponse, Server } from "../network/pod-network.ts";

/**
 * What a container offers its processes beyond the shell's `System`: networking and resource
 * accounting.
 */
export interface ContainerApi {
  /** The pod's address. */
  readonly address: string;
  /**
   * Listens on a port until the process exits.
   * @throws NetworkError if the port is in use
   */
  listen(process: Process, port: number, server: Server): void;
  /**
   * Resolves a host name.
   * @throws NetworkError if it has no addresses
   */
  resolve(name: string): Readonly<NonEmpty<string>>;
  /**
   * Sends an HTTP request from the pod.
   * @throws NetworkError
   */
  http(host: string, port: number, request: Partial<HttpRequest>): Promise<HttpResponse>;
  /**
   * Checks that a port accepts connections from the pod.
   * @throws NetworkError if nothing listens on the port
   */
  connect(host: string, port: number): Promise<void>;
  /** Sends an ICMP echo request to an IP address, and calls `onReply` if it is answered. */
  ping(address: string, onReply: () => void): void;
  /**
   * Sends a command such as GET to a server like Redis.
   * @throws NetworkError
   */
  command(host: string, port: number, words: readonly string[]): Promise<string>;
  /** Opens connections for gRPC calls. */
  readonly dial: Dial;
  /** The underlay network, for containers that run real components. */
  readonly components: SimNetwork;
  /** Sets a process's memory usage. A container that exceeds its limit is OOM-killed. */
  setMemory(process: Process, memoryBytes: number): void;
  /** Sets a process's CPU usage. */
  setCpu(process: Process, cores: number): void;
}

/** A simulated executable that uses the network or reports its resource usage. */
export interface ContainerProgram {
  readonly names: readonly string[];
  run(process: Process, api: ContainerApi): ReturnType<Program["run"]>;
}

/** A simulated image: its files and executables. */
export interface Image {
  /** The image's names as in `docker pull`, such as "nginx" or "registry.k8s.io/pause". */
  readonly names: readonly string[];
  /** The tags that exist. Others can't be pulled. */
  readonly tags: RegExp;
  readonly sizeMb: number;
  /** The default command, like ENTRYPOINT in a Dockerfile. The pod's `command` replaces it. */
  readonly command?: readonly string[];
  /** The default arguments, like CMD in a Dockerfile. The pod's `args` replace them. */
  readonly args?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** File contents by path. */
  readonly files?: Readonly<Record<string, string>>;
  readonly directories?: readonly string[];
  readonly programs?: readonly ContainerProgram[];
  /** Whether the image is distroless: no shell and no standard utilities. */
  readonly isBare?: boolean;
}
