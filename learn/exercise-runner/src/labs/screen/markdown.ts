import { stripVTControlCharacters, styleText } from "node:util";
import { type Block, type Inline, readMarkdown } from "@flotilla/exercises/labs/markdown.ts";

const WIDTH = 92;
/**
 * Stands for the spaces in inline code until the text is wrapped. A command with a line break
 * couldn't be pasted.
 */
const NO_BREAK = "\0";

export interface Style {
  /** Whether the output supports ANSI colors. */
  colors: boolean;
  /** Replaces `flotilla` in commands, so that they can be pasted. */
  program: string;
}

/**
 * Formats the Markdown of lab texts for a terminal: code, bold text, links, lists and paragraphs.
 */
export function formatMarkdown(markdown: string, { colors, program }: Style): string {
  const substituted = markdown.replaceAll(
    /(^|`|: |\$\(|; do )flotilla (?=[a-z])/gm,
    (_, before: string) => `${before}${program} `,
  );
  return readMarkdown(substituted)
    .map((block) => blockText(block, colors))
    .join("\n\n");
}

function blockText(block: Block, colors: boolean): string {
  switch (block.kind) {
    case "code":
      return block.text
        .split("\n")
        .map((line) => `    ${styled("cyan", line, colors)}`)
        .join("\n");
    case "list":
      return block.items
        .map((item, i) =>
          wrapText(
            `${block.ordered ? `${block.start + i}.` : "-"} ${lineText(item, colors)}`,
            "  ",
          ),
        )
        .join("\n");
    default:
      return wrapText(lineText(block.parts, colors), "");
  }
}

const lineText = (parts: readonly Inline[], colors: boolean): string =>
  parts.map((part) => inlineText(part, colors)).join("");

function inlineText(part: Inline, colors: boolean): string {
  if (typeof part === "string") return part;
  switch (part.kind) {
    case "code": {
      const text = part.text.replaceAll(" ", NO_BREAK);
      return colors ? styled("cyan", text, colors) : `\`${text}\``;
    }
    case "link":
      return `${part.text} (${part.to})`; // many terminals make URLs clickable
    default:
      return styled(
        part.kind === "strong" ? "bold" : "italic",
        lineText(part.parts, colors),
        colors,
      );
  }
}

const styled = (format: Parameters<typeof styleText>[0], text: string, colors: boolean): string =>
  colors ? styleText(format, text, { validateStream: false }) : text;

/**
 * Wraps text at word boundaries.
 * @param indent prefixes all lines but the first
 */
function wrapText(text: string, indent: string): string {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const longer = lines.length > 0 ? `${lines.at(-1)} ${word}` : word;
    if (lines.length === 0) {
      lines.push(word);
    } else if (stripVTControlCharacters(longer).length <= WIDTH) {
      lines[lines.length - 1] = longer;
    } else {
      lines.push(indent + word);
    }
  }
  return lines.join("\n").replaceAll(NO_BREAK, " ");
}
