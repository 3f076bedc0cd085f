// Makes the pages of the site's documentation: the index docs/README.md, and every document that is reachable from it.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path/posix";
import { Marked } from "marked";

const INDEX = "docs/README.md";

/** "docs/guides/dashboard.md" becomes docs/live-page.html, and all others are below docs/, too: docs/packages/raft/README.html. */
const pageOf = (path) => (path === INDEX ? "docs/index.html" : join("docs", path.replace(/^docs\//, "").replace(/\.md$/, ".html")));

/**
 * Returns the files of the documentation by their paths in the site.
 * @param root the repository
 * @param style the name of the style sheet in assets/, and `icon` that of the icon
 */
export function documentPages(root, { style, icon }) {
  const files = new Map();
  const waiting = [INDEX];
  for (const path of waiting) {
    const text = readFileSync(join(root, path), "utf8");
    /** Returns where a link leads in the site, or undefined if it leads to a source. */
    const target = (href) => {
      if (/^(https?:|#)/.test(href)) return href;
      const [file, anchor] = href.split("#");
      const found = join(dirname(path), file);
      const isDocument = found.endsWith(".md");
      if (!existsSync(join(root, found)) || !(isDocument || /\.(png|gif|svg)$/.test(found))) return undefined;
      if (isDocument && !waiting.includes(found)) waiting.push(found);
      if (!isDocument) files.set(pageOf(found), readFileSync(join(root, found)));
      return relative(dirname(pageOf(path)), pageOf(found)) + (anchor ? `#${anchor}` : "");
    };
    const { html, title } = render(text, target);
    files.set(pageOf(path), page({ title, html, up: relative(dirname(pageOf(path)), "."), style, icon }));
  }
  return files;
}

const escaped = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll('"', "&quot;");

function render(text, target) {
  let title = "";
  const anchors = new Set();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const html = this.parser.parseInline(tokens);
        const plain = this.parser.parseInline(tokens, this.parser.textRenderer);
        if (depth === 1) title ||= plain;
        return `<h${depth} id="${anchorOf(plain, anchors)}">${html}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const to = target(href);
        const html = this.parser.parseInline(tokens);
        return to === undefined ? html : `<a href="${escaped(to)}">${html}</a>`;
      },
      image: ({ href, text }) => `<img src="${escaped(target(href) ?? href)}" alt="${escaped(text)}">`,
      // Comments are for the programs that write a part of a document.
      html: ({ text }) => (text.startsWith("<!--") ? "" : escaped(text)),
    },
  });
  // What is too wide can be scrolled, also with a keyboard.
  const html = marked
    .parse(text)
    .replaceAll("<table>", '<div class="table" tabindex="0"><table>')
    .replaceAll("</table>", "</table></div>")
    .replaceAll("<pre>", '<pre tabindex="0">');
  return { html, title: escaped(title) };
}

/** Returns the anchor of a heading, as GitHub makes it. */
function anchorOf(title, used) {
  const plain = title
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .trim()
    .replace(/\s/g, "-");
  let anchor = plain;
  for (let times = 1; used.has(anchor); times++) anchor = `${plain}-${times}`;
  used.add(anchor);
  return anchor;
}

const page = ({ title, html, up, style, icon }) =>
  Buffer.from(`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="content-security-policy" content="default-src 'none'; style-src 'self'; img-src 'self'">
<title>${title}</title>
<link rel="icon" href="${up}/assets/${icon}">
<link rel="stylesheet" href="${up}/assets/${style}">
</head>
<body>
<nav><a href="${up}/">Flotilla: a cluster in your browser</a> <a href="${up}/docs/index.html">Documentation</a> <a href="${up}/docs/results/conformance.html">Conformance</a></nav>
<main>
${html}
</main>
</body>
</html>
`);
