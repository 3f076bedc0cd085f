/** The data of ConfigMaps and Secrets, from flags and files. */
import { afterLast } from "@flotilla/base";
import type { Environment } from "../environment.ts";
import { CommandError } from "../errors.ts";
import { list, repeated } from "./flag.ts";

export const SOURCE_FLAGS = {
  "from-file": list("A file, a directory, or KEY=FILE."),
  "from-literal": repeated("A key and its value, such as color=blue. May be repeated."),
  "from-env-file": list("A file with lines such as color=blue."),
};

export interface Sources {
  readonly "from-file": readonly string[];
  readonly "from-literal": readonly string[];
  readonly "from-env-file": readonly string[];
}

/** Rejects an invalid or duplicate key. */
export type CheckKey = (key: string, taken: ReadonlyMap<string, Uint8Array>) => void;

/**
 * Returns the value of each key.
 * @throws CommandError
 */
export async function readValues(
  { files }: Environment,
  flags: Sources,
  check: CheckKey,
): Promise<Map<string, Uint8Array>> {
  if (
    flags["from-env-file"].length > 0 &&
    (flags["from-file"].length > 0 || flags["from-literal"].length > 0)
  ) {
    throw new CommandError("from-env-file cannot be combined with from-file or from-literal");
  }
  const values = new Map<string, Uint8Array>();

  const add = (key: string, value: Uint8Array) => {
    check(key, values);
    values.set(key, value);
  };
  const read = async (path: string) => {
    const bytes = await files.read(path);
    if (!bytes) throw new CommandError(`error reading ${path}: no such file or directory`);
    return bytes;
  };

  for (const source of flags["from-file"]) {
    const [key, path] = fileSource(source);
    const names = await files.list(path);
    if (!names) {
      add(key, await read(path));
    } else if (source.includes("=")) {
      throw new CommandError("cannot give a key name for a directory path");
    } else {
      for (const name of names.sort()) {
        const bytes = await files.read(`${path}/${name}`);
        if (bytes) add(name, bytes);
      }
    }
  }

  for (const source of flags["from-literal"]) add(...literalSource(source));
  for (const path of flags["from-env-file"]) {
    for (const line of new TextDecoder().decode(await read(path)).split("\n")) {
      const text = line.trimStart();
      if (text === "" || text.startsWith("#")) continue;
      const [key = "", ...value] = text.split("=");
      add(key, new TextEncoder().encode(value.join("=")));
    }
  }

  return values;
}

function fileSource(source: string): [key: string, path: string] {
  const [first = "", second, ...more] = source.split("=");
  if (second === undefined) return [afterLast(source, "/"), source];
  if (more.length > 0) throw new CommandError("key names or file paths cannot contain '='");
  if (first === "") throw new CommandError(`key name for file path ${second} missing`);
  if (second === "") throw new CommandError(`file path for key name ${first} missing`);
  return [first, second];
}

function literalSource(source: string): [string, Uint8Array] {
  const equals = source.indexOf("=");
  if (equals <= 0) throw new CommandError(`invalid literal source ${source}, expected key=value`);
  const value = source.slice(equals + 1);
  const unquoted = /^(["'])([\s\S]*)\1$/.exec(value)?.[2] ?? value;
  return [source.slice(0, equals), new TextEncoder().encode(unquoted)];
}
