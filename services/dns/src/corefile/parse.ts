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

interface Token {
  text: string;
  line: number;
}

/**
 * Parses a Corefile (https://coredns.io/manual/configuration).
 * @throws CorefileError
 */
export function parseCorefile(text: string): ServerBlock[] {
  const tokens = [...tokenize(text)];
  const blocks: ServerBlock[] = [];
  let at = 0;
  while (at < tokens.length) {
    const addresses: string[] = [];
    for (let token = tokens[at]; token && token.text !== "{"; token = tokens[++at])
      addresses.push(...token.text.split(",").filter(Boolean));
    const brace = tokens[at];
    if (!brace)
      throw new CorefileError(
        tokens.at(-1)?.line ?? 1,
        `server block "${addresses.join(" ")}" has no braces`,
      );
    if (addresses.length === 0)
      throw new CorefileError(brace.line, "a server block needs a zone in front of its brace");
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
    )
      directive.args.push(arg.text);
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
    if (match === "\n") line++;
    else if (comment === undefined)
      yield { text: quoted === undefined ? match : quoted.replaceAll('\\"', '"'), line };
    line += quoted?.split("\n").length ? quoted.split("\n").length - 1 : 0;
  }
}
