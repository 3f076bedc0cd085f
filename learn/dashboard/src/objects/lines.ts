/**
 * Returns the next line's indentation: the same as the last line's, or one level deeper after a key
 * without a value.
 */
export function indentationAfter(text: string): string {
  const line = text.slice(text.lastIndexOf("\n") + 1);
  const spaces = line.replace(/[^ ].*/s, "");
  return /:\s*$/.test(line) ? `${spaces}  ` : spaces;
}

/** Returns where in the text a message such as "… at line 3, column 5" points to. */
export function getPosition(message: string, text: string): number | undefined {
  const [, line, column] = /at line (\d+), column (\d+)/.exec(message) ?? [];
  if (!line) return undefined;
  const before = text.split("\n").slice(0, Number(line) - 1);
  return before.reduce((sum, { length }) => sum + length + 1, 0) + Number(column) - 1;
}
