import { Directory } from "../files.ts";
import type { Process, Program } from "../process.ts";
import { parseOptions, UsageError } from "./options.ts";
import { parsePattern } from "./pattern.ts";

/**
 * Returns the concatenated files, or stdin if there are none.
 * @throws FileError
 */
async function readInputs(process: Process, names: readonly string[]): Promise<string> {
  let text = "";
  for (const name of names.length === 0 ? ["-"] : names) {
    text += name === "-" ? await process.unlessKilled(process.input.all()) : process.read(name);
  }
  return text;
}

const splitLines = (text: string): string[] =>
  text === "" ? [] : text.replace(/\n$/, "").split("\n");
const joined = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join("");

/** Defines a program that transforms the lines of stdin or of files. */
const filter = (
  name: string,
  optstring: string,
  change: (lines: string[], options: ReadonlyMap<string, string>) => string[],
): Program => ({
  names: [name],
  async run(process) {
    const { given, rest } = parseOptions(process, optstring);
    process.output.write(joined(change(splitLines(await readInputs(process, rest)), given)));
    return 0;
  },
});

const cat: Program = {
  names: ["cat"],
  async run(process) {
    const { rest } = parseOptions(process, "u");
    if (rest.length > 0) {
      process.output.write(await readInputs(process, rest));
    } else {
      for (;;) {
        const text = await process.unlessKilled(process.input.read());
        if (text === undefined) break;
        process.output.write(text);
      }
    }
    return 0;
  },
};

const ESCAPES: Record<string, string> = {
  n: "\n",
  t: "\t",
  r: "\r",
  "\\": "\\",
  e: "\x1b",
  a: "\x07",
  "0": "\0",
};
const unescaped = (text: string): string =>
  text.replace(/\\([ntre\\a0])/g, (all, letter: string) => ESCAPES[letter] ?? all);

const echo: Program = {
  names: ["echo"],
  run({ args, output }) {
    const words = args.findIndex((arg) => !/^-[neE]+$/.test(arg));
    const flags = (words < 0 ? args : args.slice(0, words)).join("");
    const text = (words < 0 ? [] : args.slice(words)).join(" ");
    output.write(
      (flags.includes("e") ? unescaped(text) : text) + (flags.includes("n") ? "" : "\n"),
    );
    return 0;
  },
};

const MAX_WIDTH = 100_000;

const printf: Program = {
  names: ["printf"],
  run({ args: [format = "", ...values], output }) {
    const rest = [...values];
    let unused: number;
    // The format is reused for as long as it consumes values.
    do {
      unused = rest.length;
      const text = unescaped(format).replace(
        /%%|%(-?)(0?)(\d*)(?:\.(\d+))?([sdixcbq])/g,
        (all, left, zero, width, digits, kind) => {
          if (all === "%%") return "%";
          if (Number(width) > MAX_WIDTH) throw new UsageError(`invalid format '${all}'`);
          const value = rest.shift() ?? (kind === "d" || kind === "i" ? "0" : "");
          const shown =
            kind === "b"
              ? unescaped(value)
              : kind === "x"
                ? Number(value).toString(16)
                : value.slice(0, digits ?? undefined);
          return left ? shown.padEnd(Number(width)) : shown.padStart(Number(width), zero || " ");
        },
      );
      output.write(text);
    } while (rest.length > 0 && rest.length < unused);
    return 0;
  },
};

/** Reads "-5" as "-n 5". */
const withCount = (process: Process): Process["args"] =>
  process.args.map((arg) => arg.replace(/^-(\d+)$/, "-n$1"));

const head: Program = {
  names: ["head"],
  async run(process) {
    const { given, rest } = parseOptions({ args: withCount(process) }, "n:c:q");
    const count = Number(given.get("n") ?? 10);
    if (given.has("c")) {
      process.output.write((await readInputs(process, rest)).slice(0, Number(given.get("c"))));
      return 0;
    }
    if (rest.length > 0 || count < 0) {
      process.output.write(joined(splitLines(await readInputs(process, rest)).slice(0, count)));
      return 0;
    }
    // Don't wait for EOF, so that an endless writer is terminated too.
    for (let at = 0; at < count; at++) {
      const line = await process.unlessKilled(process.input.line());
      if (line === undefined) break;
      process.output.write(line);
    }
    return 0;
  },
};

/** The poll interval of `tail -f`. */
const POLL_INTERVAL_MS = 500;

const tail: Program = {
  names: ["tail"],
  async run(process) {
    const { given, rest } = parseOptions({ args: withCount(process) }, "n:c:fFq");
    const count = given.get("n") ?? "10";
    let text = await readInputs(process, rest);
    const lines = splitLines(text);
    const from = count.startsWith("+")
      ? Number(count) - 1
      : Math.max(0, lines.length - Math.abs(Number(count)));
    process.output.write(
      given.has("c") ? text.slice(-Number(given.get("c"))) : joined(lines.slice(from)),
    );
    while (given.has("f") || given.has("F")) {
      await process.sleep(POLL_INTERVAL_MS);
      if (rest.length === 0) continue;
      const now = await readInputs(process, rest);
      process.output.write(now.slice(text.length));
      text = now;
    }
    return 0;
  },
};

/** Returns a file's path, or the paths of all files below a directory. */
function filesBelow(process: Process, name: string): string[] {
  const found = process.system.files.find(process.path(name));
  return found instanceof Directory
    ? [...found.entries.keys()].sort().flatMap((each) => filesBelow(process, `${name}/${each}`))
    : [name];
}

const grep: Program = {
  names: ["grep", "egrep", "fgrep"],
  async run(process) {
    const { given, all, rest } = parseOptions(process, "EFaivcnoqswxrhHlm:e:A:B:");
    const [first, ...roots] = given.has("e") ? [all("e").join("\n"), ...rest] : rest;
    const names = given.has("r")
      ? (roots.length > 0 ? roots : ["."]).flatMap((name) => filesBelow(process, name))
      : roots;
    if (first === undefined) throw new UsageError("usage: grep [-EFivcnoqswxlm] PATTERN [FILE]...");

    const isFixed = given.has("F") || process.words[0] === "fgrep";
    const isExtended = given.has("E") || process.words[0] === "egrep";
    const getSource = (text: string) =>
      parsePattern(isFixed ? text.replace(/[\\^$.*[\]]/g, "\\$&") : text, isExtended).source;
    // Each line is a pattern of its own.
    const inner = first.split("\n").map(getSource).join("|");
    const source = given.has("w")
      ? `\\b(?:${inner})\\b`
      : given.has("x")
        ? `^(?:${inner})$`
        : inner;
    const pattern = new RegExp(source, given.has("i") ? "gi" : "g");

    const max = Number(given.get("m") ?? Number.POSITIVE_INFINITY);
    const before = Number(given.get("B") ?? 0);
    const after = Number(given.get("A") ?? 0);

    let found = 0;
    for (const name of names.length === 0 ? ["-"] : names) {
      const prefix = (names.length > 1 || given.has("H")) && !given.has("h") ? `${name}:` : "";
      const report = await search({ process, given, pattern, max, before, after, prefix }, name);
      found += report;
      if (given.has("l") && report > 0) process.output.write(`${name}\n`);
    }
    return found > 0 ? 0 : 1;
  },
};

interface Search {
  readonly process: Process;
  readonly given: ReadonlyMap<string, string>;
  readonly pattern: RegExp;
  readonly max: number;
  readonly before: number;
  readonly after: number;
  readonly prefix: string;
}

/** Prints the lines that match as they arrive. Returns their number. */
async function search(
  { process, given, pattern, max, before, after, prefix }: Search,
  name: string,
): Promise<number> {
  const file = name === "-" ? undefined : splitLines(await readInputs(process, [name]));
  const isQuiet = given.has("q") || given.has("c") || given.has("l");
  const recent: string[] = [];
  let count = 0;
  let more = 0;

  for (let at = 1; count < max || more > 0; at++) {
    const line = file
      ? file.shift()
      : (await process.unlessKilled(process.input.line()))?.replace(/\n$/, "");
    if (line === undefined) break;
    const matches = line.match(pattern);
    const isSelected = (matches !== null) !== given.has("v") && count < max;

    const show = (text: string) => {
      if (!isQuiet) process.output.write(`${prefix}${given.has("n") ? `${at}:` : ""}${text}\n`);
    };
    if (isSelected) {
      count++;
      for (const earlier of recent.splice(0)) show(earlier);
      for (const text of given.has("o") ? (matches ?? []) : [line]) show(text);
      if (given.has("q")) return count;
      more = after;
    } else if (more > 0) {
      more--;
      show(line);
    } else if (before > 0 && recent.push(line) > before) {
      recent.shift();
    }
  }

  if (given.has("c")) process.output.write(`${prefix}${count}\n`);
  return count;
}

const wc: Program = {
  names: ["wc"],
  async run(process) {
    const { given, rest } = parseOptions(process, "lwc");
    const text = await readInputs(process, rest);
    const counts = {
      l: text.split("\n").length - 1,
      w: text.match(/\S+/g)?.length ?? 0,
      c: Buffer.byteLength(text),
    };
    const requested = Object.entries(counts).filter(
      ([letter]) => given.size === 0 || given.has(letter),
    );
    const shown = requested
      .map(([, count]) => (requested.length === 1 ? String(count) : String(count).padStart(9)))
      .join(" ");
    process.output.write(`${shown}${rest.length > 0 ? ` ${rest.join(" ")}` : ""}\n`);
    return 0;
  },
};

const sort = filter("sort", "runk:t:", (lines, options) => {
  const separator = options.get("t");
  const column = Number.parseInt(options.get("k") ?? "0", 10);
  const key = (line: string) =>
    column === 0
      ? line
      : ((separator ? line.split(separator) : line.trim().split(/\s+/))[column - 1] ?? "");
  const compare = (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0);
  const isNumeric = options.has("n") || /n/.test(options.get("k") ?? "");
  const number = (line: string) => Number.parseFloat(key(line)) || 0;
  const sorted = lines.sort(
    (a, b) => (isNumeric ? number(a) - number(b) : compare(key(a), key(b))) || compare(a, b),
  );
  const result = options.has("u")
    ? sorted.filter((line, at) => {
        const previous = sorted[at - 1];
        return previous === undefined || key(line) !== key(previous);
      })
    : sorted;
  return options.has("r") ? result.reverse() : result;
});

const uniq = filter("uniq", "cdu", (lines, options) => {
  const groups: { line: string; count: number }[] = [];
  for (const line of lines) {
    const last = groups.at(-1);
    if (last?.line === line) {
      last.count++;
    } else {
      groups.push({ line, count: 1 });
    }
  }
  const isShown = ({ count }: { count: number }) =>
    options.has("d") ? count > 1 : options.has("u") ? count === 1 : true;
  return groups
    .filter(isShown)
    .map(({ line, count }) => (options.has("c") ? `${String(count).padStart(7)} ${line}` : line));
});

const cut = filter("cut", "d:f:c:s", (lines, options) => {
  const separator = options.get("c") === undefined ? (options.get("d") ?? "\t") : "";
  const ranges = (options.get("f") ?? options.get("c") ?? "").split(",").map((range) => {
    const [from = "", to = from] = range.split("-");
    return [Number(from || 1), to === "" ? Number.POSITIVE_INFINITY : Number(to)] as const;
  });
  return lines.map((line) => {
    const fields = line.split(separator);
    if (fields.length === 1 && separator !== "") return line;
    return fields
      .filter((_, at) => ranges.some(([from, to]) => from <= at + 1 && at + 1 <= to))
      .join(separator);
  });
});

const tr: Program = {
  names: ["tr"],
  async run(process) {
    const { given, rest } = parseOptions(process, "ds");
    const set = (text = "") =>
      unescaped(text).replace(/(.)-(.)/g, (_, from: string, to: string) => range(from, to));
    const from = set(rest[0]);
    const to = set(rest[1]);
    const text = await readInputs(process, []);
    const change = (char: string) => {
      const at = from.indexOf(char);
      return at < 0 ? char : given.has("d") ? "" : (to[Math.min(at, to.length - 1)] ?? char);
    };
    const changed = [...text].map(change).join("");
    process.output.write(
      given.has("s")
        ? changed.replace(/(.)\1+/gs, (all, char: string) =>
            (to || from).includes(char) ? char : all,
          )
        : changed,
    );
    return 0;
  },
};

const range = (from: string, to: string): string =>
  String.fromCharCode(
    ...Array.from(
      { length: Math.max(0, to.charCodeAt(0) - from.charCodeAt(0) + 1) },
      (_, at) => from.charCodeAt(0) + at,
    ),
  );

const tee: Program = {
  names: ["tee"],
  async run(process) {
    const { given, rest } = parseOptions(process, "a");
    const { files } = process.system;
    const paths = rest.map((name) => process.path(name));
    if (!given.has("a")) for (const path of paths) files.write(path, "");
    for (;;) {
      const text = await process.unlessKilled(process.input.read());
      if (text === undefined) return 0;
      process.output.write(text);
      for (const path of paths) files.append(path, text);
    }
  },
};

/**
 * Maximum length of a `seq` sequence. It is printed without a pause, so a longer one would freeze
 * the playground.
 */
const MAX_SEQUENCE = 100_000;

const seq: Program = {
  names: ["seq"],
  run({ args, output }) {
    const numbers = args.map(Number);
    const [first, step, last] =
      numbers.length === 3
        ? numbers
        : numbers.length === 2
          ? [numbers[0], 1, numbers[1]]
          : [1, 1, numbers[0]];
    if (first === undefined || last === undefined) return 0;
    if (step === 0 || !numbers.every(Number.isFinite)) {
      throw new UsageError(`invalid number in '${args.join(" ")}'`);
    }
    if ((last - first) / step > MAX_SEQUENCE) {
      throw new UsageError(`can't print more than ${MAX_SEQUENCE} numbers`);
    }
    for (
      let at = first, left = MAX_SEQUENCE;
      left-- >= 0 && (step > 0 ? at <= last : at >= last);
      at += step
    ) {
      output.write(`${at}\n`);
    }
    return 0;
  },
};

const base64: Program = {
  names: ["base64"],
  async run(process) {
    const { given, rest } = parseOptions(process, "dDw:");
    const text = await readInputs(process, rest);
    if (given.has("d") || given.has("D")) {
      process.output.write(Buffer.from(text, "base64").toString());
    } else {
      process.output.write(
        `${Buffer.from(text)
          .toString("base64")
          .replace(/.{76}(?=.)/g, given.get("w") === "0" ? "$&" : "$&\n")}\n`,
      );
    }
    return 0;
  },
};

export const TEXT_PROGRAMS: readonly Program[] = [
  ...[cat, echo, printf, head, tail, grep, wc, sort, uniq, cut, tr, tee, seq, base64],
];
