import type { CommandClient } from "@flotilla/streaming";
import type { FakeResponse } from "../../virtual/http.ts";
import type { SimProcess } from "../../virtual/process.ts";

/** The kubelet's server on port 10250 of a node. */
export interface KubeletServer {
  readonly process: SimProcess;
  /** Handles GET requests. */
  request(path: string, response: FakeResponse): void;
  /** Handles exec and attach. */
  command(path: string, client: CommandClient): void;
}

/** Finds the kubelet that runs at an address. */
export type KubeletLookup = (address: string) => KubeletServer | undefined;
