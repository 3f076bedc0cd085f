/**
 * Runs js-yaml's parser within the limits of a request. Its events describe the text; aliases are
 * not expanded yet.
 */
import { type Event, parseEvents, YAMLException } from "js-yaml";
import { tooLarge } from "../limits.ts";
import { DecodeError } from "../schema/conform.ts";

/**
 * The maximum nesting depth of YAML. It is lower than the limit for JSON, because the parser moves
 * all events of a collection once for each level around it.
 */
export const MAX_YAML_DEPTH = 200;
/**
 * The maximum number of YAML nodes. It is lower than the limit for JSON, because a node takes ten
 * times as long to parse. A real CustomResourceDefinition of 1.5 MB has about half as many. The
 * scalars of a block sequence count twice, because the parser first reads them as possible keys.
 */
export const MAX_YAML_NODES = 100_000;
/** The parser indexes all lines for each error, and splits block scalars into lines. */
const MAX_LINES = 500_000;
/** How many characters may be parsed again after indenting a line. */
const MAX_REPARSED_CHARS = 1024 * 1024;
/** The maximum number of parse attempts, however short the input. */
const MAX_ATTEMPTS = 500;

export interface YamlEvents {
  events: Event[];
  /**
   * The text that the events point into. It has the same lines as the original, but some may be
   * indented more.
   */
  source: string;
}

/**
 * Parses YAML text into events. Kubernetes accepts any indentation inside brackets and quotes,
 * where it has no meaning, but js-yaml follows the specification:
 *
 *   args: [
 *     "a"
 *   ]        <- "deficient indentation"
 *
 * Such a line is indented, and the text is parsed again.
 * @throws DecodeError; ApiError RequestEntityTooLarge
 */
export function yamlEvents(text: string): YamlEvents {
  checkLines(text);
  const maxDepth = countingDepthLimit();
  let source = text;
  let padding: string | undefined;
  for (let attempt = 1; ; attempt++) {
    try {
      return { events: parseEvents(source, { maxDepth }), source };
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error;
      const { reason, mark } = error;
      const mayRetry = attempt < MAX_ATTEMPTS && attempt * source.length <= MAX_REPARSED_CHARS;
      if (reason !== "deficient indentation" || !mark || !mayRetry) {
        const problem = reason.startsWith("nesting exceeded") ? "exceeded max depth" : reason;
        throw new DecodeError(`line ${(mark?.line ?? 0) + 1}: ${problem}`, { cause: error });
      }
      padding ??= " ".repeat(deepestIndentation(text) + 1);
      const lineStart = mark.position - mark.column;
      source = source.slice(0, lineStart) + padding + source.slice(lineStart);
    }
  }
}

/**
 * Returns the depth limit as an object that counts how often it is read. The parser has no limit on
 * the number of nodes and would keep 200 MB of events for 3 MB of text, but it compares its depth
 * with this value before each node. A test fails if it stops doing so.
 */
function countingDepthLimit(): number {
  let nodes = 0;
  const limit = {
    valueOf() {
      if (++nodes > MAX_YAML_NODES) {
        throw tooLarge(`limit is ${MAX_YAML_NODES} nodes of YAML; JSON may have more`);
      }
      return MAX_YAML_DEPTH;
    },
  };
  // Comparisons convert the object to its number.
  return limit as unknown as number;
}

function checkLines(text: string): void {
  if (text.length <= MAX_LINES) return;
  let lines = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 0x0a || (code === 0x0d && text.charCodeAt(at + 1) !== 0x0a)) lines++;
  }
  if (lines > MAX_LINES) throw tooLarge(`limit is ${MAX_LINES} lines of YAML`);
}

function deepestIndentation(text: string): number {
  let deepest = 0;
  for (const [indentation] of text.matchAll(/^[ -]{1,400}/gm)) {
    deepest = Math.max(deepest, indentation.length);
  }
  return deepest;
}
