// The documentation site. `npm run build -- docs` builds it, and `npx vitepress dev docs` serves it
// with live reload.
import { existsSync, globSync } from "node:fs";
import { join, relative } from "node:path";
import { defineConfig, type MarkdownRenderer } from "vitepress";
import { documents, getPagePath, linkTarget, ROOT, sidebar } from "./pages.ts";

const pages = documents();
const allMarkdown = globSync("**/*.md", { cwd: ROOT, exclude: ["**/node_modules", "**/dist"] });

/**
 * Returns the anchor that GitHub gives to a heading, so that the same links work in both places.
 */
const slugify = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .trim()
    .replace(/\s/g, "-");

/**
 * Points links at the site's pages. The site has no source files, so links to them become plain
 * text. A dead link fails the build.
 */
function resolveLinks(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("resolve-links", ({ tokens, env }) => {
    const path: string | undefined = env.realPath ?? env.path;
    if (!path) return;
    const document = relative(ROOT, path);
    for (const inline of tokens) {
      let isUnlinked = false;
      inline.children &&= inline.children.filter((token) => {
        if (token.type === "link_close") return !isUnlinked;
        if (token.type !== "link_open") return true;
        const href = token.attrGet("href") ?? "";
        const target = linkTarget(document, href);
        if (target && !existsSync(join(ROOT, target))) {
          throw new Error(`${document} has a dead link: ${href}`);
        }
        if (target && pages.has(target)) {
          token.attrSet("href", `/${getPagePath(target)}${/#.*/.exec(href)?.[0] ?? ""}`);
        }
        isUnlinked = target !== undefined && !pages.has(target);
        return !isUnlinked;
      });
    }
  });
}

/**
 * The documents are plain Markdown: `{{ }}` is not a Vue expression, and HTML comments are markers
 * for generators.
 */
function plainMarkdown(markdown: MarkdownRenderer): void {
  markdown.core.ruler.before("block", "strip-comments", (state) => {
    state.src = state.src.replace(/^<!--.*-->$/gm, "");
  });
  markdown.renderer.rules.code_inline = (tokens, i) =>
    `<code v-pre>${markdown.utils.escapeHtml(tokens[i]?.content ?? "")}</code>`;
}

export default defineConfig({
  title: "Flotilla",
  description:
    "A multi-node Kubernetes cluster on one host, for learning Kubernetes and testing how it fails",
  srcDir: "..",
  srcExclude: allMarkdown.filter((path) => !pages.has(path)),
  rewrites: getPagePath,
  cacheDir: join(ROOT, "node_modules/.cache/vitepress"),
  metaChunk: true,
  // Guides link to Services on the reader's own cluster.
  ignoreDeadLinks: "localhostLinks",
  // The repository's tsconfig.json has a target that Vite's version of esbuild doesn't know.
  vite: { esbuild: { tsconfigRaw: "{}" }, build: { chunkSizeWarningLimit: 2000 } },
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify },
    theme: { light: "github-light-high-contrast", dark: "github-dark-high-contrast" },
    config: (markdown) => void markdown.use(resolveLinks).use(plainMarkdown),
  },
  // The first page offers three paths, and the sidebar would put ninety links beside them.
  transformPageData({ relativePath, frontmatter }) {
    if (relativePath === "index.md") Object.assign(frontmatter, { sidebar: false, next: false });
  },
  themeConfig: {
    nav: [
      { text: "Getting started", link: "/getting-started" },
      { text: "All pages", link: "/contents" },
      { text: "CLI", link: "/reference/cli" },
      // The site is published in the docs directory of the playground.
      { text: "Playground", link: "/../", target: "_self" },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: "local", options: { detailedView: true } },
  },
});
