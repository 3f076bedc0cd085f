import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Language } from "@flotilla/labs";
import { TutorError } from "../errors.ts";
import { type FoundLab, findFolder, inOrder, readFolder } from "../lab/catalog.ts";

/** @throws LabError that names the invalid file and the reason */
export const loadLab = (folder: string, language: Language): FoundLab => readFolder(folder, language, (path) => readFileSync(path, "utf8"));

/** Returns the directories of all labs, in order. */
export const labFolders = (labs: string): string[] =>
  inOrder(readdirSync(labs).filter((name) => existsSync(join(labs, name, "lab.yaml")))).map((name) => join(labs, name));

/** Finds a lab by number, name or directory. @throws LabError */
export function findLab(labs: string, word: string): string {
  const found = findFolder(labFolders(labs), word);
  if (found) return found;
  if (existsSync(join(word, "lab.yaml"))) return resolve(word);
  throw new TutorError((words) => words.noLab(word));
}
