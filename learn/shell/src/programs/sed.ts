import type { Program } from "../process.ts";
import { UsageError } from "./options.ts";
import { parsePattern } from "./pattern.ts";

/** A line's number, the last line ("$"), or all lines that match. */
type Address = number | "$" | RegExp;

type Edit = {
  readonly from: Address | undefined;
  readonly to: Address | undefined;
  /** Whether it applies to all other lines. */
  readonly isInverted: boolean;
} & ({ readonly kind: "d" | "p" | "q" } | Substitution);

interface Substitution {
  readonly kind: "s";
  readonly pattern: RegExp;
  readonly replacement: string;
  readonly prints: boolean;
}

/**
 * Parses a script such as "s/a/b/; /^#/d".
 * @throws UsageError
 */
function parseEdits(script: string, extended: boolean): Edit[] {
  const edits: Edit[] = [];
  let rest = script;

  const take = (pattern: RegExp): string[] | undefined => {
    const found = pattern.exec(rest);
    if (!found) return undefined;
    rest = rest.slice(found[0].length);
    return found;
  };

  const address = (): Address | undefined => {
    const [, number, pattern] = take(/^(?:(\d+|\$)|\/((?:\\.|[^/\\])*)\/)/) ?? [];
    if (pattern !== undefined) return parsePattern(pattern, extended);
    return number === undefined || number === "$" ? (number as "$" | undefined) : Number(number);
  };

  while (take(/^[\s;]+/) || rest !== "") {
    if (rest === "") break;
    const from = address();
    const to = take(/^,/) ? address() : undefined;
    const isInverted = take(/^\s*!/) !== undefined;
    const [, kind] = take(/^\s*([sdpq])/) ?? [];
    if (kind !== "s" && kind !== "d" && kind !== "p" && kind !== "q") {
      throw new UsageError(`unsupported command ${rest[0]}`);
    }

    const edit = { from, to, isInverted };
    if (kind !== "s") {
      edits.push({ ...edit, kind });
      continue;
    }

    const delimiter = rest.charAt(0);
    if (delimiter === "" || delimiter === "\\") throw new UsageError("unmatched '/'");
    const escaped = delimiter.replace(/\W/g, "\\$&");
    const part = `((?:\\\\[\\s\\S]|[^\\\\${escaped}])*)${escaped}`;
    const [, pattern, replacement, flags] =
      take(new RegExp(`^${escaped}${part}${part}([gpI]*)`)) ?? [];
    if (pattern === undefined || replacement === undefined || flags === undefined) {
      throw new UsageError("unmatched '/'");
    }

    const options = `${flags.includes("g") ? "g" : ""}${flags.includes("I") ? "i" : ""}`;
    const plain = pattern.replaceAll(`\\${delimiter}`, () => delimiter);
    edits.push({
      ...edit,
      kind,
      pattern: parsePattern(plain, extended, options),
      replacement,
      prints: flags.includes("p"),
    });
  }

  return edits;
}

const isAt = (address: Address, line: string, number: number, isLast: boolean): boolean =>
  address === "$" ? isLast : address instanceof RegExp ? address.test(line) : address === number;

const replaced = (line: string, { pattern, replacement }: Substitution): string =>
  line.replace(pattern, (...found: unknown[]) =>
    replacement.replace(/\\([\s\S])|&/g, (_, char?: string) => {
      if (char === undefined) return String(found[0]);
      if (/\d/.test(char)) return String(found[Number(char)] ?? "");
      return char === "n" ? "\n" : char;
    }),
  );

function applyEdits(text: string, edits: readonly Edit[], isQuiet: boolean): string {
  const lines = text === "" ? [] : text.replace(/\n$/, "").split("\n");
  const inside = new Set<Edit>();
  let output = "";

  for (const [at, original] of lines.entries()) {
    let line = original;
    let isDeleted = false;
    let isLast = false;

    for (const edit of edits) {
      const { from, to, kind } = edit;
      const isEnd = at === lines.length - 1;
      let applies = from === undefined || inside.has(edit) || isAt(from, line, at + 1, isEnd);
      if (to !== undefined && applies) {
        if (
          inside.has(edit) ? isAt(to, line, at + 1, isEnd) : typeof to === "number" && to <= at + 1
        ) {
          inside.delete(edit);
        } else {
          inside.add(edit);
        }
      }
      if (edit.isInverted) applies = !applies;
      if (!applies) continue;

      if (kind === "d") isDeleted = true;
      if (isDeleted) break;
      if (kind === "q") isLast = true;
      if (kind === "p") output += `${line}\n`;
      if (kind !== "s") continue;

      const isFound = line.search(edit.pattern) >= 0;
      line = replaced(line, edit);
      if (isFound && edit.prints) output += `${line}\n`;
    }

    if (!isDeleted && !isQuiet) output += `${line}\n`;
    if (isLast) break;
  }
  return output;
}

/** Supports the commands s, d, p and q. */
export const sed: Program = {
  names: ["sed"],
  async run(process) {
    const flags = new Set<string>();
    const scripts: string[] = [];
    const names: string[] = [];
    const args = [...process.args];
    for (let arg = args.shift(); arg !== undefined; arg = args.shift()) {
      if (arg === "-e") {
        scripts.push(args.shift() ?? "");
      } else if (/^-[nEri]+$/.test(arg)) {
        for (const letter of arg.slice(1)) flags.add(letter);
      } else if (scripts.length === 0) {
        scripts.push(arg);
      } else {
        names.push(arg);
      }
    }
    if (scripts.length === 0) throw new UsageError("usage: sed [-nEi] SCRIPT [FILE]...");
    const edits = parseEdits(scripts.join("\n"), flags.has("E") || flags.has("r"));
    const { files } = process.system;
    const change = (text: string) => applyEdits(text, edits, flags.has("n"));
    if (names.length === 0) {
      process.output.write(change(await process.unlessKilled(process.input.all())));
    }
    for (const name of names) {
      const text = change(process.read(name));
      if (flags.has("i")) {
        files.write(process.path(name), text);
      } else {
        process.output.write(text);
      }
    }
    return 0;
  },
};
