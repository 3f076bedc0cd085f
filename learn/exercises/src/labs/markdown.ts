import { type MarkedToken, marked, type Token, type Tokens } from "marked";

/** An inline element. Unsupported Markdown, such as HTML, stays plain text. */
export type Inline =
  | string
  | { kind: "code"; text: string }
  | { kind: "strong" | "em"; parts: Inline[] }
  | { kind: "link"; text: string; to: string };

export type Block =
  | { kind: "paragraph" | "heading"; parts: Inline[] }
  | { kind: "code"; text: string }
  /**
   * A list. If it is ordered, `start` is its first number.
   * @param start the first number of an ordered list
   */
  | { kind: "list"; ordered: boolean; start: number; items: Inline[][] };

/** Parses the subset of Markdown that labs use. */
export const readMarkdown = (text: string): Block[] =>
  marked
    .lexer(text)
    .map((token) => toBlock(token as MarkedToken))
    .filter((block) => block !== undefined);

/** Parses inline Markdown. */
export const readLine = (text: string): Inline[] =>
  mergeAdjacentStrings(marked.Lexer.lexInline(text).flatMap(toInline));

function toBlock(token: MarkedToken): Block | undefined {
  switch (token.type) {
    case "space":
      return undefined;
    case "code":
      return { kind: "code", text: token.text };
    case "heading":
      return { kind: "heading", parts: toInlineParts(token) };
    case "list":
      return {
        kind: "list",
        ordered: token.ordered,
        start: Number(token.start) || 1,
        items: token.items.map(toInlineParts),
      };
    case "paragraph":
      return { kind: "paragraph", parts: toInlineParts(token) };
    default:
      return { kind: "paragraph", parts: [token.raw.trim()] };
  }
}

const toInlineParts = ({ tokens = [] }: { tokens?: Token[] }): Inline[] =>
  mergeAdjacentStrings(tokens.flatMap(toInline));

function toInline(generic: Token): Inline[] {
  const token = generic as MarkedToken;
  switch (token.type) {
    case "codespan":
      return [{ kind: "code", text: token.text }];
    case "strong":
    case "em":
      return [{ kind: token.type, parts: toInlineParts(token) }];
    case "link":
      return isWebLink(token) ? [{ kind: "link", text: token.text, to: token.href }] : [token.raw];
    case "paragraph":
      return toInlineParts(token);
    case "text":
      return token.tokens ? toInlineParts(token) : [token.text.replaceAll(/\s*\n\s*/g, " ")];
    case "escape":
      return [token.text];
    default:
      return [token.raw];
  }
}

/**
 * Returns whether a link is an explicit http(s) link. No others are allowed, so that a third-party
 * lab can't inject a script.
 */
const isWebLink = ({ raw, href }: Tokens.Link): boolean =>
  raw.startsWith("[") && /^https?:\/\//.test(href);

/** Merges adjacent strings. */
function mergeAdjacentStrings(parts: readonly Inline[]): Inline[] {
  const result: Inline[] = [];
  for (const part of parts) {
    const before = result.at(-1);
    if (typeof part === "string" && typeof before === "string") {
      result[result.length - 1] = before + part;
    } else {
      result.push(part);
    }
  }
  return result;
}
