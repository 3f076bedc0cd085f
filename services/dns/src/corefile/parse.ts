import { posix } from "node:path";

/** A Corefile directive: a plugin or option name, its arguments, and its nested block. */
export interface Directive {
  name: string;
  args: string[];
  block: Directive[];
  line: number;
}

export interface ServerBlock {
  /** The server block's keys, such as "example.org:53" or ".". */
  addresses: string[];
  directives: Directive[];
}

/** An invalid Corefile. The message has the form "Corefile:LINE: …". */
export class CorefileError extends Error {
  constructor(line: number, message: string, options?: ErrorOptions) {
    super(`Corefile:${line}: ${message}`, options);
  }
}

type Files = Readonly<Record<string, string>>;

/** Where CoreDNS's pods mount their ConfigMap. */
const DIRECTORY = "/etc/coredns";
const MAX_IMPORTS = 100;

interface Token {
  text: string;
  line: number;
}

/**
 * Parses a Corefile (https://coredns.io/manual/configuration).
 * @param files what `import` can name in /etc/coredns, by base name
 * @throws CorefileError if the Corefile or one of its imports is invalid
 */
export function parseCorefile(text: string, files: Files = {}): ServerBlock[] {
  let imported = 0;
  const read = (pattern: string, line: number): string[] => {
    const texts = findImports(files, pattern, line);
    imported += texts.length;
    if (imported > MAX_IMPORTS) {
      throw new CorefileError(line, `more than ${MAX_IMPORTS} imports; does a file import itself?`);
    }
    return texts;
  };

  const expand = (directives: readonly Directive[]): Directive[] =>
    directives.flatMap((directive) =>
      directive.name === "import"
        ? read(directive.args[0] ?? "", directive.line).flatMap((each) =>
            expand(parseBlock([...tokenize(`${each}\n}`)], 0).directives),
          )
        : [directive],
    );
  return parseServers(text, read).map((block) => ({
    ...block,
    directives: expand(block.directives),
  }));
}

/** Returns the texts of the files that an `import` names. A pattern with * may match none. */
function findImports(files: Files, pattern: string, line: number): string[] {
  const path = posix.resolve(DIRECTORY, pattern);
  const [prefix = "", suffix, ...more] = path.split("*");
  if (more.length > 0) {
    throw new CorefileError(line, "Glob pattern may only contain one wildcard (*)");
  }

  const matches = (file: string) =>
    suffix === undefined
      ? file === path
      : file.startsWith(prefix) && file.slice(prefix.length).endsWith(suffix);
  const names = Object.keys(files).filter((name) => matches(`${DIRECTORY}/${name}`));
  if (names.length === 0 && suffix === undefined) {
    throw new CorefileError(line, `File to import not found: ${pattern}`);
  }
  return names.sort().map((name) => files[name] ?? "");
}

function parseServers(
  text: string,
  read: (pattern: string, line: number) => string[],
): ServerBlock[] {
  const tokens = [...tokenize(text)];
  const blocks: ServerBlock[] = [];
  let at = 0;
  while (at < tokens.length) {
    const [first, second] = [tokens[at], tokens[at + 1]];
    if (first?.text === "import" && second?.line === first.line) {
      for (const each of read(second.text, first.line)) blocks.push(...parseServers(each, read));
      at += 2;
      continue;
    }

    const addresses: string[] = [];
    for (let token = tokens[at]; token && token.text !== "{"; token = tokens[++at]) {
      addresses.push(...token.text.split(",").filter(Boolean));
    }
    const brace = tokens[at];
    if (!brace) {
      throw new CorefileError(
        tokens.at(-1)?.line ?? 1,
        `server block "${addresses.join(" ")}" has no braces`,
      );
    }
    if (addresses.length === 0) {
      throw new CorefileError(brace.line, "a server block needs a zone in front of its brace");
    }
    const body = parseBlock(tokens, at + 1);
    blocks.push({ addresses, directives: body.directives });
    at = body.end;
  }
  return blocks;
}

/** Parses directives up to the closing brace. `end` is the index of the next token. */
function parseBlock(
  tokens: readonly Token[],
  start: number,
): { directives: Directive[]; end: number } {
  const directives: Directive[] = [];
  let at = start;
  for (let first = tokens[at]; first && first.text !== "}"; first = tokens[at]) {
    const { text: name, line } = first;
    const directive: Directive = { name, args: [], block: [], line };
    directives.push(directive);
    at++;
    for (
      let arg = tokens[at];
      arg?.line === line && arg.text !== "}" && arg.text !== "{";
      arg = tokens[++at]
    ) {
      directive.args.push(arg.text);
    }
    if (tokens[at]?.line !== line || tokens[at]?.text !== "{") continue;
    const body = parseBlock(tokens, at + 1);
    directive.block = body.directives;
    at = body.end;
  }
  if (!tokens[at]) throw new CorefileError(tokens.at(-1)?.line ?? 1, "a closing brace is missing");
  return { directives, end: at + 1 };
}

/** Splits the text at white space. Quotes keep words together, and # begins a comment. */
function* tokenize(text: string): Generator<Token> {
  let line = 1;
  for (const [match, comment, quoted] of text.matchAll(
    /(#[^\n]*)|"((?:[^"\\]|\\.)*)"|\n|[^\s"#][^\s]*/g,
  )) {
    if (match === "\n") {
      line++;
    } else if (comment === undefined) {
      yield { text: quoted === undefined ? match : quoted.replaceAll('\\"', '"'), line };
    }
    line += quoted?.split("\n").length ? quoted.split("\n").length - 1 : 0;
  }
}
