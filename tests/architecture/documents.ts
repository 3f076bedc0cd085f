import { dirname, join } from "node:path/posix";
import { marked } from "marked";

/** A path that starts with one of these directories is relative to the repository root. */
const FROM_ROOT =
  /^(packages|services|cluster|chaos|learn|extras|cli|tests|tools|docs|examples|proto|deploy)\//;
/** Kubernetes writes the versions of its API groups like paths, and `apps` is one of the groups. */
const API_VERSION = /^\w+\/v\d/;
/** Abbreviated source paths are recognized by their extension. */
const SOURCE = /^(\.\.\/|[\w*<{])[^:$]*\.(tsx?|mjs|proto)$/;
/**
 * So are directories and documents. In user documentation, however, `seccomp/` can be a directory
 * on the user's host.
 */
const DIRECTORY_OR_DOCUMENT = /^[\w*<{][^:$]*(\/|\.md)$/;
const FOR_USERS = /^(docs|learn\/labs)\//;
/**
 * Paths outside the repository have their own root, such as `/run/…`, `~/…` or `<state>/…`. `dist`
 * is build output.
 */
const EXTERNAL_PATH = /^(<\w+>|[A-Z_]+)\/|\/dist\//;

/**
 * Returns what a document says about files: the words of its code, by section, and the targets of
 * its links.
 */
export function parseReferences(text: string): {
  sections: { words: string[]; programs: string[] }[];
  links: string[];
} {
  const sections = [{ words: [] as string[], programs: [] as string[] }];
  const links: string[] = [];
  marked.walkTokens(marked.lexer(text), (token) => {
    if (token.type === "heading") sections.push({ words: [], programs: [] });
    const { words, programs } = sections.at(-1)!;
    if (token.type === "codespan") words.push(...token["text"].split(/\s+/));
    if (token.type === "code") programs.push(...token["text"].split(/[\s"'`=()]+/));
    if (token.type === "link" || token.type === "image") links.push(token["href"]);
  });
  return { sections, links };
}

/** Returns the anchors that GitHub gives to the headings of a document. */
export function anchors(text: string): Set<string> {
  const found = new Set<string>();
  for (const heading of marked.lexer(text)) {
    if (heading.type !== "heading") continue;
    const texts: string[] = [];
    marked.walkTokens(heading["tokens"] ?? [], (token) => {
      if (token.type === "codespan" || token.type === "text") texts.push(token["text"]);
    });
    const anchor = texts
      .join("")
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, "")
      .trim()
      .replace(/\s/g, "-");
    let unique = anchor;
    for (let suffix = 1; found.has(unique); suffix++) unique = `${anchor}-${suffix}`;
    found.add(unique);
  }
  return found;
}

/** Returns whether a path exists. It may contain `*`, `<name>` or `{a,b}`. */
function exists(path: string, paths: ReadonlySet<string>): boolean {
  const plain = path.replace(/\/$/, "");
  if (!/[*<{]/.test(plain)) return paths.has(plain);
  const escaped = plain.replace(/[.+?^$()|[\]\\]/g, "\\$&").replace(/\*|<[^>]+>/g, "[^/]*");
  const pattern = new RegExp(
    `^${escaped.replace(/\{([^}]+)\}/g, (_, choices: string) => `(${choices.replaceAll(",", "|")})`)}$`,
  );
  return [...paths].some((candidate) => pattern.test(candidate));
}

/**
 * Returns the directories against which an abbreviated path is resolved: the ancestors of a
 * previously mentioned path, and their `src`.
 */
function listBaseDirs(path: string): string[] {
  const dirs = [path.replace(/\/$/, "")];
  while (dirs.at(-1)!.includes("/")) dirs.push(dirname(dirs.at(-1)!));
  return dirs.flatMap((dir) => [dir, join(dir, "src")]);
}

/** Returns the repository paths that a document mentions but that don't exist. */
export function missingPaths(document: string, text: string, paths: ReadonlySet<string>): string[] {
  const missing: string[] = [];
  const isShort = (word: string): boolean =>
    SOURCE.test(word) || (!FOR_USERS.test(document) && DIRECTORY_OR_DOCUMENT.test(word));
  for (const { words, programs } of parseReferences(text).sections) {
    const dirs = new Set([dirname(document), join(dirname(document), "src")]);
    for (const word of words.map((raw) => raw.replace(/[,;:]$/, ""))) {
      if (
        EXTERNAL_PATH.test(word) ||
        API_VERSION.test(word) ||
        !(FROM_ROOT.test(word) || isShort(word))
      ) {
        continue;
      }
      const found = ["", ...dirs].map((dir) => join(dir, word)).find((path) => exists(path, paths));
      if (found === undefined) {
        missing.push(word);
      } else {
        for (const dir of listBaseDirs(found)) dirs.add(dir);
      }
    }
    const inCodeBlocks = programs.filter(
      (word) => FROM_ROOT.test(word) && !API_VERSION.test(word) && !EXTERNAL_PATH.test(word),
    );
    missing.push(...inCodeBlocks.filter((word) => !exists(word, paths)));
  }
  return missing;
}
