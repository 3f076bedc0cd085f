import { mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { replaceFile } from "@flotilla/process";
import type { HostLayout } from "./layout.ts";

/** What the node's processes need to know each time they start. */
export interface NodeFacts {
  name: string;
  /** The address at which other hosts reach this one. */
  address: string;
}

export function writeNode(layout: HostLayout, facts: NodeFacts): void {
  mkdirSync(dirname(layout.nodeFile), { recursive: true });
  replaceFile(layout.nodeFile, `${JSON.stringify(facts, null, 2)}\n`);
}

/** Returns undefined if this machine isn't a node. */
export function readNode(nodeFile: string): NodeFacts | undefined {
  try {
    return JSON.parse(readFileSync(nodeFile, "utf8"));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
