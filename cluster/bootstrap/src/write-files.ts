import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import type { NodeFile } from "@flotilla/cluster-spec/phases/index.ts";
import { replaceFile } from "@flotilla/process";

/** Writes the files of a phase on this node, and creates their directories. */
export function writeFiles(files: readonly NodeFile[]): void {
  for (const { path, text, mode } of files) {
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(path, text, mode);
  }
}
