import { readTar, type TarEntry, writeTar } from "@flotilla/kubectl/copy/tar.ts";
import { Directory, File, FileError } from "../files.ts";
import type { Process, Program } from "../process.ts";
import { parseOptions, UsageError } from "./options.ts";

/** The flags that are no-ops, because files have no owners and fixed permissions. */
const IGNORED_FLAGS = /^--no-same-(owner|permissions)$/;

/**
 * Creates and extracts archives, for `kubectl cp`. Like all file contents here, an archive is
 * stored as UTF-8.
 */
export const tar: Program = {
  names: ["tar"],
  async run(process) {
    const [first = "", ...more] = process.args.filter((arg) => !IGNORED_FLAGS.test(arg));
    const { given, rest } = parseOptions(
      { args: [first.startsWith("-") ? first : `-${first}`, ...more] },
      "cxtf:C:mpv",
    );
    const dir = process.path(given.get("C") ?? ".");
    if (!(process.system.files.find(dir) instanceof Directory)) {
      throw new UsageError(
        `can't change directory to '${given.get("C")}': No such file or directory`,
      );
    }
    const name = given.get("f") ?? "-";
    if (given.has("c")) return pack(process, dir, rest, name);
    if (!given.has("x") && !given.has("t")) {
      throw new UsageError("usage: tar c|x|t [-mpv] [-f FILE] [-C DIR] [FILE]...");
    }
    const archive =
      name === "-" ? await process.unlessKilled(process.input.all()) : process.read(name);
    for (const entry of await readTar(Buffer.from(archive))) {
      if (given.has("t") || given.has("v")) process.output.write(`${entry.name}\n`);
      if (given.has("x")) unpack(process, dir, entry);
    }
    return 0;
  },
};

async function pack(
  process: Process,
  dir: string,
  names: readonly string[],
  target: string,
): Promise<number> {
  const { files } = process.system;
  if (names.some((name) => name.startsWith("/"))) {
    process.errors.write("tar: removing leading '/' from member names\n");
  }
  let code = 0;
  const entries = names.flatMap((name) => {
    const path = name.startsWith("/") ? name : `${dir}/${name}`;
    const found = files.find(path);
    if (found) return [...walkTarEntries(found, name.replace(/^\/+|(?<=.)\/+$/g, ""))];
    process.errors.write(`tar: ${name}: No such file or directory\n`);
    code = 1;
    return [];
  });
  const archive = Buffer.from(await writeTar(entries)).toString();
  if (target === "-") {
    process.output.write(archive);
  } else {
    files.write(process.path(target), archive);
  }
  return code;
}

function* walkTarEntries(entry: File | Directory, name: string): Generator<TarEntry> {
  const isDirectory = entry instanceof Directory;
  const content = Buffer.from(isDirectory ? "" : entry.text);
  yield {
    name,
    type: isDirectory ? "directory" : "file",
    mode: isDirectory || entry.isProgram ? 0o755 : 0o644,
    content,
  };
  if (isDirectory) {
    for (const [inner, each] of entry.entries) yield* walkTarEntries(each, `${name}/${inner}`);
  }
}

function unpack(
  { system: { files } }: Process,
  dir: string,
  { name, type, content }: TarEntry,
): void {
  const path = `${dir}/${name}`;
  if (name.split("/").includes("..")) throw new FileError(name, "Name contains '..'");
  if (type === "directory") {
    files.mkdirAll(path);
  } else if (type === "symlink") {
    throw new FileError(name, "Links aren't possible here");
  } else {
    files.put(path, new File(Buffer.from(content).toString()));
  }
}
