import type { Verdict } from "../../measure/verdict.ts";
import { escapeXml as e } from "./escape.ts";
import { PAGE_STYLE } from "./style.ts";
import type { Fact } from "./text.ts";

/** Renders a self-contained, responsive page with light and dark themes. */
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

interface HtmlReport {
  name: string;
  /** When the report was made, in RFC 3339 format. */
  date: string;
  verdict: Verdict;
  /** The result in one sentence, for the page's title. */
  headline: string;
  /** A qualification of the verdict, such as how many runs agree with it. */
  tally?: string;
  /** The HTML between the verdict and the sections. */
  header: string;
  sections: readonly string[];
}

/** Renders the page of a report, which begins with its verdict. */
export function renderHtmlReport(report: HtmlReport): string {
  const { name, date, verdict, headline, tally, header, sections } = report;
  const masthead = [
    `<span class="badge">${verdict.toUpperCase()}</span>`,
    `<b>${e(name)}</b>`,
    tally ? `<span>${e(tally)}</span>` : "",
    `<time class="soft">${e(date.replace(/T(\d+:\d+).*/, " $1 UTC"))}</time>`,
  ];
  return page(
    `${name}: ${headline}`,
    `<header class="${verdict}">
<div class="masthead">${masthead.join("")}</div>
${header}
</header>
${sections.join("")}`,
  );
}

export const section = (title: string, body: string): string =>
  body ? `<section><h2>${title}</h2>\n${body}</section>\n` : "";

export const renderHtmlFacts = (facts: readonly Fact[]): string =>
  `<dl>${facts.map(([label, text]) => `<dt>${e(label)}</dt><dd>${e(text)}</dd>`).join("")}</dl>`;

export const list = (items: readonly string[]): string =>
  items.length > 0 ? `<ul>${items.map((item) => `<li>${e(item)}</li>`).join("")}</ul>` : "";

/**
 * Returns the class that capitalizes a sentence, unless it begins with a name such as redis-0 or
 * etcd.
 */
export const sentenceClass = (text: string): string =>
  /^(?!etcd )[a-z]+ /.test(text) ? "sentence" : "";

/** Formats a time in milliseconds as seconds, such as "1.250 s". */
export const seconds = (atMs: number, digits = 3): string =>
  `${(atMs / 1000).toFixed(digits).replace(/^-(?=[0.]+$)/, "")} s`;
