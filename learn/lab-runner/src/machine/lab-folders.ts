import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Language } from "@flotilla/labs";
import { TutorError } from "../errors.ts";
import { type FoundLab, findFolder, inOrder, readFolder } from "../lab/catalog.ts";

/** @throws TutorError that names the file and what is wrong with it */
export const loadLab = (folder: string, language: Language): FoundLab => readFolder(folder, language, (path) => readFileSync(path, "utf8"));

/** Returns the folders of all labs, in order. */
export const labFolders = (labs: string): string[] =>
  inOrder(readdirSync(labs).filter((name) => existsSync(join(labs, name, "lab.yaml")))).map((name) => join(labs, name));

/** Finds a lab by its number, its name or its folder. @throws TutorError */
export function findLab(labs: string, word: string): string {
  const found = findFolder(labFolders(labs), word);
  if (found) return found;
  if (existsSync(join(word, "lab.yaml"))) return resolve(word);
  throw new TutorError((words) => words.noLab(word));
}
