import { UsageError } from "./options.ts";

const CLASSES: Record<string, string> = {
  alnum: "A-Za-z0-9",
  alpha: "A-Za-z",
  blank: " \\t",
  digit: "0-9",
  lower: "a-z",
  space: "\\s",
  upper: "A-Z",
};

/**
 * Converts a POSIX regular expression to a JavaScript one.
 * @param extended whether ( ) { } + ? | are special without a backslash, as with -E
 */
export function parsePattern(text: string, extended: boolean, flags = ""): RegExp {
  const source = text.replace(/\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\[\s\S]|[(){}+?|]/g, (token) => {
    if (token.startsWith("[")) {
      return token
        .replace(/\[:(\w+):\]/g, (_, name: string) => CLASSES[name] ?? "")
        .replace(/^(\[\^?)\]/, "$1\\]")
        .replace(/\\(?![\]\\tns])/g, "\\\\");
    }
    if (extended) return token;
    if (token.length === 1) return `\\${token}`;
    return /[(){}+?|]/.test(token.charAt(1)) ? token.charAt(1) : token;
  });
  return compileRegExp(source, flags, text);
}

/**
 * Compiles a regular expression.
 * @param text the expression as the user has written it
 * @throws UsageError if it is invalid
 */
function compileRegExp(source: string, flags: string, text: string): RegExp {
  try {
    return new RegExp(source, flags);
  } catch (cause) {
    throw new UsageError(`bad regex '${text}'`, { cause });
  }
}
