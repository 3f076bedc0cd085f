import type { CommandClient } from "@flotilla/streaming";
import type { PretendedResponse } from "../../virtual/http.ts";
import type { SimProcess } from "../../virtual/process.ts";

/** What listens on port 10250 of a node. */
export interface KubeletPort {
  readonly process: SimProcess;
  /** Answers GET requests. */
  request(path: string, response: PretendedResponse): void;
  /** Runs a program in a container, or attaches to its first one. */
  command(path: string, client: CommandClient): void;
}

/** Finds the kubelet that runs at an address. */
export type KubeletPorts = (address: string) => KubeletPort | undefined;
