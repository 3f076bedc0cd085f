import { readMarkdown } from "./markdown.ts";

/** Matches the start of a here-document, and captures the word that ends it. */
const HERE_DOCUMENT = /<<-?\s*['"]?(\w+)/;
/** Matches a line that belongs to the command above it. */
const CONTINUATION = /^(\s|(done|fi|esac|else)\b|\})/;

/**
 * Returns the shell commands of a text, grouped by code block. A command is a line that isn't
 * indented, together with the indented lines below it and its here-document.
 */
export const listCommands = (text: string): string[][] =>
  readMarkdown(text).flatMap((block) => (block.kind === "code" ? [splitCommands(block.text)] : []));

function splitCommands(block: string): string[] {
  const commands: string[][] = [];
  let terminator: string | undefined;
  for (const line of block.split("\n")) {
    if (terminator === undefined && line.trim() === "") continue;

    const last = commands.at(-1);
    const continues =
      terminator !== undefined || CONTINUATION.test(line) || last?.at(-1)?.endsWith("\\");
    if (last && continues) {
      last.push(line);
    } else {
      commands.push([line]);
    }

    if (terminator === undefined) {
      terminator = HERE_DOCUMENT.exec(line)?.[1];
    } else if (line === terminator) {
      terminator = undefined;
    }
  }
  return commands.map((lines) => lines.join("\n"));
}
