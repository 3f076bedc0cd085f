import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { Archive } from "../record/archive.ts";

/** Stores journals as files in a directory. */
export const fileArchive = (dir: string): Archive => ({
  pathFor: (name) => join(dir, `${name}.jsonl`),
  list: () =>
    existsSync(dir)
      ? readdirSync(dir)
          .filter((name) => name.endsWith(".jsonl"))
          .map((name) => join(dir, name))
      : [],
  size: (path) => (existsSync(path) ? statSync(path).size : 0),
  read: (path) => readFileSync(path, "utf8"),
  append(path, text) {
    mkdirSync(dirname(path), { recursive: true });
    appendFileSync(path, text);
  },
  remove: (path) => rmSync(path, { force: true }),
});
