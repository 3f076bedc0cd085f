/**
 * Parses JSONPath templates, such as `{range .items[*]}{.metadata.name}{"\n"}{end}` (client-go:
 * util/jsonpath).
 */
import { normalizeInt64 } from "@flotilla/base";

export type Node =
  | { type: "text"; text: string }
  /** A `decimal` was written with a point, such as `1.0`. */
  | { type: "value"; value: number | bigint | boolean; decimal?: true }
  | { type: "field"; name: string }
  | { type: "wildcard" }
  | { type: "recursive" }
  | {
      type: "slice";
      from: number | undefined;
      to: number | undefined;
      step: number | undefined;
      single: boolean;
    }
  | { type: "union"; paths: readonly Path[] }
  | { type: "filter"; left: Path; operator: string; right: Path }
  | { type: "word"; name: string };
export type Path = readonly Node[];

/** A part of a template: text, the results of a path, or a part that is repeated. */
export type Part =
  { type: "print"; path: Path } | { type: "range"; path: Path; parts: readonly Part[] };

/**
 * Parses a JSONPath template, which is text with expressions in braces.
 * @throws Error with kubectl's message
 */
export function parseTemplate(template: string): Part[] {
  const paths: Path[] = [];
  for (let at = 0; at < template.length;) {
    const start = template.indexOf("{", at);
    const text = template.slice(at, start < 0 ? undefined : start);
    if (text !== "") paths.push([{ type: "text", text }]);
    if (start < 0) break;
    const action = new ActionReader(template, start + 1);
    paths.push(action.read());
    at = action.at;
  }
  return withRanges(paths);
}

/** Puts the parts between `{range …}` and `{end}` into one. */
function withRanges(paths: readonly Path[]): Part[] {
  const root: Part[] = [];
  /** The part lists that enclose `current`, outermost first. */
  const outer: Part[][] = [];
  let current = root;
  for (const path of paths) {
    const [first, ...rest] = path;
    if (first?.type !== "word") {
      current.push({ type: "print", path });
    } else if (first.name === "range") {
      const parts: Part[] = [];
      current.push({ type: "range", path: rest, parts });
      outer.push(current);
      current = parts;
    } else if (first.name === "end") {
      const parent = outer.pop();
      if (!parent) throw new Error("not in range, nothing to end");
      current = parent;
    } else {
      throw new Error(`unrecognized identifier ${first.name}`);
    }
  }
  return root;
}

const TERMINATOR = /[ \t\r\n.,[\]$@{}]/;
const KEY = /^'([^']*)'$/;
const SLICE = /^(-?\d*)(:-?\d*)?(:\d*)?$/;
const COMPARISON = /^([^!<>=]+)([!<>=]+)(.+?)$/;

/** Parses one action, from after its opening brace through its closing brace. */
class ActionReader {
  private readonly text: string;
  at: number;

  constructor(text: string, at: number) {
    this.text = text;
    this.at = at;
  }

  read(): Node[] {
    const nodes: Node[] = [];
    for (;;) {
      const char = this.text[this.at];
      if (char === undefined || char === "\n" || char === "\r") throw new Error("unclosed action");
      if (char === "}") {
        this.at++;
        return nodes;
      }
      if (char === " " || char === "@" || char === "$") {
        this.at++;
      } else {
        nodes.push(...this.next(char));
      }
    }
  }

  private next(char: string): Node[] {
    if (this.text.startsWith("[?(", this.at)) return [this.filter()];
    if (this.text.startsWith("..", this.at)) {
      this.at += 2;
      return [
        { type: "recursive" },
        ...(/[\w]/.test(this.text[this.at] ?? "") ? [this.field()] : []),
      ];
    }
    if (char === "[") return this.brackets();
    if (char === '"' || char === "'") return [this.quote(char)];
    if (char === ".") {
      this.at++;
      return [this.field()];
    }
    if (/[-+\d]/.test(char)) return [this.number()];
    if (/[\p{L}_]/u.test(char)) return [this.word()];
    const code = char.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0");
    throw new Error(`unrecognized character in action: U+${code} '${char}'`);
  }

  private until(ends: RegExp): string {
    const start = this.at;
    while (this.at < this.text.length && !ends.test(this.text.charAt(this.at))) {
      this.at += this.text[this.at] === "\\" ? 2 : 1;
    }
    return this.text.slice(start, this.at);
  }

  private field(): Node {
    const name = this.until(TERMINATOR);
    return name === "*" ? { type: "wildcard" } : { type: "field", name: name.replaceAll("\\", "") };
  }

  private word(): Node {
    const name = this.until(TERMINATOR);
    return name === "true" || name === "false"
      ? { type: "value", value: name === "true" }
      : { type: "word", name };
  }

  private number(): Node {
    const [digits] = /^[-+]?[\d.]+|^[-+]/.exec(this.text.slice(this.at)) ?? [""];
    this.at += digits.length;
    if (digits === "" || Number.isNaN(Number(digits))) {
      throw new Error(`cannot parse number ${digits}`);
    }
    if (digits.includes(".")) return { type: "value", value: Number(digits), decimal: true };
    return {
      type: "value",
      value: /^-?\d{1,19}$/.test(digits) ? normalizeInt64(BigInt(digits)) : Number(digits),
    };
  }

  private quote(delimiter: string): Node {
    const start = ++this.at;
    while (this.text[this.at] !== delimiter) {
      if (this.at >= this.text.length || this.text[this.at] === "\n") {
        throw new Error("unterminated quoted string");
      }
      this.at += this.text[this.at] === "\\" ? 2 : 1;
    }
    return { type: "text", text: unescaped(this.text.slice(start, this.at++)) };
  }

  private brackets(): Node[] {
    const end = this.text.indexOf("]", this.at);
    if (end < 0 || this.text.slice(this.at, end).includes("\n")) {
      throw new Error("unterminated array");
    }
    const inside = this.text.slice(this.at + 1, end);
    this.at = end + 1;
    const parts = inside.split(",");
    if (parts.length === 1) return element(inside);
    return [{ type: "union", paths: parts.map((part) => element(part.trim())) }];
  }

  private filter(): Node {
    this.at += 3;
    const start = this.at;
    let quote: string | undefined;
    for (; quote !== undefined || this.text[this.at] !== ")"; this.at++) {
      const char = this.text[this.at];
      if (char === undefined || char === "\n") throw new Error("unterminated filter");
      if (quote === undefined && (char === '"' || char === "'")) {
        quote = char;
      } else if (char === quote && this.text[this.at - 1] !== "\\") {
        quote = undefined;
      }
    }
    const inside = this.text.slice(start, this.at++);
    if (this.text[this.at++] !== "]") throw new Error("unclosed array expect ]");
    const [, left = inside, operator = "exists", right = ""] = COMPARISON.exec(inside) ?? [];
    return { type: "filter", left: parsePath(left), operator, right: parsePath(right) };
  }
}

const parsePath = (text: string): Path => new ActionReader(`${text}}`, 0).read();

function element(text: string): Node[] {
  const [, key] = KEY.exec(text) ?? [];
  // `['a.b']` is only another way to write `.a.b`, so a dot in a name needs a backslash here, too.
  if (key !== undefined) {
    return key
      .split(/(?<!\\)\./)
      .map((name) => ({ type: "field", name: name.replaceAll("\\", "") }));
  }
  const [match, from = "", to, step] = SLICE.exec(text === "*" ? ":" : text) ?? [];
  if (match === undefined) throw new Error(`invalid array index ${text}`);
  const number = (part: string | undefined) =>
    part === undefined || part === "" || part === ":" ? undefined : Number(part.replace(":", ""));
  return [
    {
      type: "slice",
      from: number(from),
      to: number(to),
      step: number(step),
      single: to === undefined,
    },
  ];
}

const ESCAPES: Record<string, string> = {
  n: "\n",
  t: "\t",
  r: "\r",
  a: "\x07",
  b: "\b",
  f: "\f",
  v: "\v",
};

const unescaped = (text: string): string =>
  text.replace(/\\(?:x[0-9a-f]{2}|u[0-9a-f]{4}|(.))/gi, (sequence, char?: string) =>
    char === undefined
      ? String.fromCharCode(Number.parseInt(sequence.slice(2), 16))
      : (ESCAPES[char] ?? char),
  );
