// Maps the repository's Markdown files to the pages of the documentation site. The files are
// written to be read on GitHub too, so their links are relative paths in the repository.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { fileURLToPath } from "node:url";
import { marked, type Token } from "marked";
import type { DefaultTheme } from "vitepress";

export const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const INDEX = "docs/README.md";
const CONTENTS = "docs/contents.md";

const readTokens = (path: string): Token[] => marked.lexer(readFileSync(join(ROOT, path), "utf8"));

function linksIn(tokens: Token[]): { href: string; text: string }[] {
  const links: { href: string; text: string }[] = [];
  marked.walkTokens(tokens, (token) => {
    if (token.type === "link") links.push({ href: token.href, text: token.text });
  });
  return links;
}

/**
 * Returns the file that a link in a document refers to, or undefined for a URL or an anchor. Paths
 * are relative to the repository.
 */
export function linkTarget(document: string, href: string): string | undefined {
  return /^([a-z]+:|#)/.test(href) ? undefined : join(dirname(document), href.replace(/#.*/, ""));
}

/**
 * Returns the documents that become pages: the index, and all that are reachable from it, such as
 * the READMEs of the components.
 */
export function documents(): Set<string> {
  const found = new Set([INDEX]);
  for (const document of found) {
    for (const { href } of linksIn(readTokens(document))) {
      const target = linkTarget(document, href);
      if (target?.endsWith(".md") && existsSync(join(ROOT, target))) found.add(target);
    }
  }
  return found;
}

/**
 * Returns a document's path in the site: docs/guides/labs.md becomes guides/labs.md, and files
 * outside docs/ go below repository/.
 */
export function getPagePath(document: string): string {
  if (document === INDEX) return "index.md";
  return document.startsWith("docs/") ? document.slice("docs/".length) : `repository/${document}`;
}

/**
 * Returns the sidebar, which has the sections and list items of contents.md. Collapsible sections
 * would fail the accessibility test.
 */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const sections: { text: string; items: DefaultTheme.SidebarItem[] }[] = [];
  for (const token of readTokens(CONTENTS)) {
    if (token.type === "heading" && token.depth === 2) {
      sections.push({ text: token.text, items: [] });
    }
    if (token.type !== "list") continue;
    for (const { href, text } of linksIn([token])) {
      const target = linkTarget(CONTENTS, href);
      sections.at(-1)?.items.push({ text, link: target ? `/${getPagePath(target)}` : href });
    }
  }
  return sections;
}
