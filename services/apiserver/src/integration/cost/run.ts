import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { readJson } from "@flotilla/base";
import type { Finding, Plan } from "./search.ts";

const CHILD = fileURLToPath(new URL("child.ts", import.meta.url));

async function run<T>(...args: string[]): Promise<T> {
  // The young generation has the size that it has in a cluster.
  const flags = ["--expose-gc", "--max-semi-space-size=16"];
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, CHILD, ...args], {
    maxBuffer: 64 * 1024 * 1024,
  });
  return readJson<T>(stdout);
}

export const runSearch = (plan: Plan): Promise<Finding[]> => run("search", JSON.stringify(plan));

/**
 * Measures one input in a new process, including how much it adds to the peak of resident memory.
 */
export const runOne = (id: string, sizeBytes: number): Promise<Finding & { memoryMb: number }> =>
  run("measure", id, String(sizeBytes));
