import type { SimNetwork } from "@flotilla/etcd/virtual";
import type { Dial } from "@flotilla/rpc";
import type { Process, Program } from "@flotilla/shell";
import type { HttpAnswer, HttpRequest, Server } from "../network/pod-network.ts";

/** What programs in a container can do besides what those of every machine can. */
export interface Inside {
  /** The pod's address. */
  readonly address: string;
  /** Answers at a port for as long as the process runs. @throws NetworkError if the port is in use */
  listen(process: Process, port: number, server: Server): void;
  /** Returns the addresses of a name. @throws NetworkError if it has none */
  resolve(name: string): readonly string[];
  /** @throws NetworkError */
  http(host: string, port: number, request: Partial<HttpRequest>): Promise<HttpAnswer>;
  /** @throws NetworkError if nobody listens there */
  connect(host: string, port: number): Promise<void>;
  /** Sends a command such as GET to a server like Redis. @throws NetworkError */
  words(host: string, port: number, words: readonly string[]): Promise<string>;
  /** Opens connections for gRPC calls. */
  readonly dial: Dial;
  /** The network below that of the pods, for programs that consist of real components. */
  readonly components: SimNetwork;
  /** Says how much memory a process needs. A container that needs more than its limit is killed. */
  needs(process: Process, memory_bytes: number): void;
  /** Says how much of a processor a process keeps busy. */
  computes(process: Process, cores: number): void;
}

/** A program that uses the network or needs much memory. */
export interface ContainerProgram {
  readonly names: readonly string[];
  run(process: Process, inside: Inside): ReturnType<Program["run"]>;
}

/** A pretended image: what it contains, and what its programs do. */
export interface Image {
  /** As in `docker pull`, such as "nginx" or "registry.k8s.io/pause". */
  readonly names: readonly string[];
  /** The tags that exist. Others can't be pulled. */
  readonly tags: RegExp;
  readonly size_mb: number;
  /** Like ENTRYPOINT of a Dockerfile: the pod's `command` replaces it. */
  readonly command?: readonly string[];
  /** Like CMD of a Dockerfile: the pod's `args` replace it. */
  readonly args?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** Texts by path. */
  readonly files?: Readonly<Record<string, string>>;
  readonly folders?: readonly string[];
  readonly programs?: readonly ContainerProgram[];
  /** Whether it has no shell and none of the usual programs. */
  readonly isBare?: boolean;
}
