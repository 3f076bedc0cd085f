/**
 * A line such as NAME='value', with an optional trailing comment. The value may contain newlines,
 * but no single quote.
 */
const VARIABLE =
  /[ \t]*([^\s=#][^=\n]*)(?<![ \t])=(?:'([^']*)'[ \t]*(?:#[^\n]*)?|[ \t][^\n]*)(?:\r?\n|$)/y;
const COMMENT_OR_BLANK = /[ \t]*(?:#[^\n]*)?(?:\r?\n|$)/y;

/**
 * Parses the variables in a file that one container writes for later ones (KEP-3721). If a name
 * occurs twice, the first value wins. As in a shell, a space after "=" leaves the variable empty.
 * @throws Error if the text has another format
 * @param until the lines after this variable aren't read, so they may be malformed
 */
export function parseEnvFile(text: string, until?: string): Map<string, string> {
  const variables = new Map<string, string>();
  const read = (pattern: RegExp, at: number) => {
    pattern.lastIndex = at;
    return pattern.exec(text);
  };
  for (let at = 0; at < text.length;) {
    const variable = read(VARIABLE, at);
    const found = variable ?? read(COMMENT_OR_BLANK, at);
    if (!found) {
      throw new Error(
        `invalid environment variable format at line ${text.slice(0, at).split("\n").length}`,
      );
    }
    if (variable?.[1] && !variables.has(variable[1])) variables.set(variable[1], variable[2] ?? "");
    if (variable && variable[1] === until) break;
    at = found.index + found[0].length;
  }
  return variables;
}
