import { escapeXml as e } from "./escape.ts";
import { PAGE_STYLE } from "./style.ts";

/** A self-contained, responsive page with light and dark themes. */
export const page = (title: string, body: string): string => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="content-security-policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${e(title)}</title>
<style>${PAGE_STYLE}</style>
<main class="view">
${body}
</main>
</html>
`;

export const list = (items: readonly string[]): string =>
  items.length > 0 ? `<ul>${items.map((item) => `<li>${e(item)}</li>`).join("")}</ul>` : "";

/** The class that capitalizes a finding, unless it begins with a name such as redis-0 or etcd. */
export const sentenceClass = (text: string): string =>
  /^(?!etcd )[a-z]+ /.test(text) ? "sentence" : "";

/** "1.250 s", for a time in milliseconds. */
export const seconds = (atMs: number, digits = 3): string =>
  `${(atMs / 1000).toFixed(digits).replace(/^-(?=[0.]+$)/, "")} s`;
