import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Language } from "@flotilla/exercises/labs";
import { LabError } from "../errors.ts";
import { type FoundLab, findLabDir, inOrder, readLabDir } from "../lab/catalog.ts";

/**
 * Loads a lab from a directory on the host.
 * @throws LabError that names the invalid file and the reason
 */
export const loadLab = (dir: string, language: Language): FoundLab =>
  readLabDir(dir, language, (path) => readFileSync(path, "utf8"));

/** Returns the directories of all labs, in order. */
export const labDirs = (labs: string): string[] =>
  inOrder(readdirSync(labs).filter((name) => existsSync(join(labs, name, "lab.yaml")))).map(
    (name) => join(labs, name),
  );

/**
 * Finds a lab by number, name or directory.
 * @throws LabError
 */
export function findLab(labs: string, query: string): string {
  const found = findLabDir(labDirs(labs), query);
  if (found) return found;
  if (existsSync(join(query, "lab.yaml"))) return resolve(query);
  throw new LabError((messages) => messages.noLab(query));
}
