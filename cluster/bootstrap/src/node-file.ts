import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import type { Failover } from "@flotilla/cluster-spec";
import { replaceFile } from "@flotilla/process";
import { readSavedFile } from "@flotilla/process/read-input.ts";
import { STATE_FORMAT } from "@flotilla/process/state-format.ts";
import type { HostLayout } from "./layout.ts";

/** Node settings that persist across restarts. */
export interface NodeIdentity {
  name: string;
  /** The address at which other hosts reach this one. */
  address: string;
  /** The cluster's failover mode. Only control plane nodes record it. */
  failover?: Failover;
}

export function writeNode(layout: HostLayout, identity: NodeIdentity): void {
  mkdirSync(dirname(layout.nodeFile), { recursive: true });
  replaceFile(
    layout.nodeFile,
    `${JSON.stringify({ format: STATE_FORMAT, ...identity }, null, 2)}\n`,
  );
}

/** Returns undefined if this host isn't a node. */
export function readNode(nodeFile: string): NodeIdentity | undefined {
  return readSavedFile(nodeFile, { "name!": "string", "address!": "string", failover: "string" });
}
