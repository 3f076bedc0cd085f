import type { Container, Pod } from "@flotilla/api";
import type { Mount } from "../shell/files.ts";
import type { Image } from "./image.ts";

export interface End {
  readonly exitCode: number;
  readonly reason: "Completed" | "Error" | "OOMKilled";
}

/** What the kubelet has found out before a container starts. */
export interface Prepared {
  readonly image: Image;
  readonly variables: ReadonlyMap<string, string>;
  /** Folders and files of volumes, by the path at which the container has them. */
  readonly volumes: ReadonlyMap<string, Mount>;
  readonly files: Readonly<Record<string, string>>;
  readonly hostname: string;
  /** The domains in which names are looked up, as in resolv.conf. */
  readonly searches: readonly string[];
}

export interface Started {
  readonly id: string;
  readonly pod: Pod;
  readonly container: Container;
  readonly address: string;
  readonly prepared: Prepared | undefined;
}

export interface Running {
  /** Asks the container to end within this time. */
  stop(grace_ms: number): void;
  kill(): void;
}

/** What runs in the containers of a machine. */
export interface Contents {
  run(started: Started, ended: (end: End) => void): Running;
  /** Called when a sandbox has ended, so that its address is free. */
  freed?(address: string): void;
  /** Called when nothing is left of a pod. */
  removed?(uid: string): void;
}
