import { afterLast } from "@flotilla/base";
import { Directory, type File, FileError } from "../files.ts";
import type { Process, Program } from "../process.ts";
import { compileGlob } from "../script/expand.ts";
import { parseOptions, UsageError } from "./options.ts";

/**
 * Calls `visit` for each operand. File errors are printed, and the remaining operands are still
 * processed.
 */
async function each(
  process: Process,
  names: readonly string[],
  visit: (name: string, path: string) => void,
): Promise<number> {
  let code = 0;
  for (const name of names) {
    try {
      visit(name, process.path(name));
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      process.errors.write(`${process.words[0]}: ${name}: ${error.message}\n`);
      code = 1;
    }
  }
  return code;
}

const missing = (name: string): FileError => new FileError(name, "No such file or directory");

const ls: Program = {
  names: ["ls"],
  run(process) {
    const { given, rest } = parseOptions(process, "1alAdhR");
    const { files } = process.system;

    const show = (name: string, entry: File | Directory) => {
      const isDirectory = entry instanceof Directory;
      const size = isDirectory ? 4096 : Buffer.byteLength(entry.text);
      const permissions = isDirectory
        ? "drwxr-xr-x"
        : entry.isProgram
          ? "-rwxr-xr-x"
          : "-rw-r--r--";
      process.output.write(
        given.has("l")
          ? `${permissions}    1 root     root     ${String(size).padStart(9)} ${name}\n`
          : `${name}\n`,
      );
    };

    const names = rest.length === 0 ? ["."] : rest;
    return each(process, names, (name, path) => {
      const found = files.find(path);
      if (!found) throw missing(name);
      if (!(found instanceof Directory) || given.has("d")) return show(name, found);
      if (names.length > 1) process.output.write(`${name}:\n`);
      for (const [entry, content] of [...found.entries].sort(([a], [b]) => (a < b ? -1 : 1))) {
        if (given.has("a") || given.has("A") || !entry.startsWith(".")) show(entry, content);
      }
    });
  },
};

const mkdir: Program = {
  names: ["mkdir"],
  run(process) {
    const { given, rest } = parseOptions(process, "p");
    const { files } = process.system;
    return each(process, rest, (name, path) => {
      if (!given.has("p") && files.find(path)) throw new FileError(name, "File exists");
      if (!given.has("p") && !files.find(`${path}/..`)) throw missing(name);
      files.mkdirAll(path);
    });
  },
};

const rm: Program = {
  names: ["rm", "rmdir"],
  run(process) {
    const { given, rest } = parseOptions(process, "rRf");
    const { files } = process.system;
    const isRecursive = given.has("r") || given.has("R") || process.words[0] === "rmdir";
    return each(process, rest, (name, path) => {
      const found = files.find(path);
      if (!found && given.has("f")) return;
      if (found instanceof Directory && !isRecursive) throw new FileError(name, "Is a directory");
      if (found instanceof Directory && process.words[0] === "rmdir" && found.entries.size > 0) {
        throw new FileError(name, "Directory not empty");
      }
      files.remove(path);
    });
  },
};

const touch: Program = {
  names: ["touch"],
  run(process) {
    const { files } = process.system;
    return each(process, process.args, (_, path) => {
      if (!files.find(path)) files.write(path, "");
    });
  },
};

const copyEntry = (entry: File | Directory): File | Directory =>
  entry instanceof Directory
    ? new Directory(new Map([...entry.entries].map(([name, inner]) => [name, copyEntry(inner)])))
    : Object.assign(Object.create(Object.getPrototypeOf(entry)), entry);

const cp: Program = {
  names: ["cp", "mv"],
  run(process) {
    const { given, rest } = parseOptions(process, "rRafp");
    const target = rest.at(-1);
    if (target === undefined || rest.length < 2) throw new UsageError("missing file operand");
    const { files } = process.system;
    const isMove = process.words[0] === "mv";
    return each(process, rest.slice(0, -1), (name, path) => {
      const found = files.find(path);
      if (!found) throw missing(name);
      if (
        found instanceof Directory &&
        !isMove &&
        !["r", "R", "a"].some((flag) => given.has(flag))
      ) {
        throw new FileError(name, "omitting directory");
      }
      const to = process.path(target);
      const destination =
        files.find(to) instanceof Directory ? `${to}/${path.split("/").at(-1)}` : to;
      if (destination === path || destination.startsWith(`${path}/`)) {
        throw new FileError(name, "can't be put into itself");
      }
      files.replace(destination, isMove ? found : copyEntry(found));
      if (isMove) files.remove(path);
    });
  },
};

const find: Program = {
  names: ["find"],
  run(process) {
    const flag = process.args.findIndex((arg) => arg.startsWith("-"));
    const names = flag < 0 ? process.args : process.args.slice(0, flag);
    const tests = new Map<string, string>();
    for (
      let at = flag, test = process.args[at];
      test !== undefined;
      at += 2, test = process.args[at]
    ) {
      if (test !== "-type" && test !== "-name") throw new UsageError(`unrecognized: ${test}`);
      tests.set(test, process.args[at + 1] ?? "");
    }

    const name = compileGlob(tests.get("-name") ?? "*");
    const walk = (shown: string, entry: File | Directory) => {
      const isDirectory = entry instanceof Directory;
      const isType =
        (tests.get("-type") ?? (isDirectory ? "d" : "f")) === (isDirectory ? "d" : "f");
      if (isType && name.test(afterLast(shown, "/"))) process.output.write(`${shown}\n`);
      if (isDirectory) {
        for (const [name, inner] of entry.entries) {
          walk(`${shown.replace(/\/$/, "")}/${name}`, inner);
        }
      }
    };

    return each(process, names.length === 0 ? ["."] : names, (name, path) => {
      const found = process.system.files.find(path);
      if (!found) throw missing(name);
      walk(name, found);
    });
  },
};

const pwd: Program = {
  names: ["pwd"],
  run({ dir, output }) {
    output.write(`${dir}\n`);
    return 0;
  },
};

export const FILE_PROGRAMS: readonly Program[] = [ls, mkdir, rm, touch, cp, find, pwd];
