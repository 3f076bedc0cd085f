import type { IncomingMessage } from "node:http";
import { table } from "@flotilla/base";
import type { Unreachable } from "./errors.ts";

/** An answer of this port itself, and not of something in the cluster. */
export interface OwnAnswer {
  code: number;
  headers: Record<string, string>;
  body: string;
}

const RETRY_S = 2;
const STYLE = `
:root { color-scheme: light dark }
body { font: 1rem/1.5 system-ui, sans-serif; max-width: 44rem; margin: 12vh auto; padding: 0 1.5rem }
h1 { font-size: 1.4rem; line-height: 1.3 }
pre { padding: .8rem 1rem; border-radius: .4rem; background: color-mix(in srgb, CanvasText 8%, Canvas); overflow-x: auto }
td { padding: .2rem 1.5rem .2rem 0 }
small { opacity: .7 }`;

/** Says why something can't be opened, and what to type next. Browsers try again if the reason may pass by itself. */
export function problemAnswer({ code, message, next, isPassing }: Unreachable, request: Pick<IncomingMessage, "headers">): OwnAnswer {
  const retry: Record<string, string> = isPassing ? { "retry-after": String(RETRY_S) } : {};
  if (!wantsHtml(request)) return plain(code, [message, ...next.map((command) => `  ${command}`)].join("\n"), retry);
  const commands = next.length > 0 ? `<p>Next steps:</p><pre>${next.map(escapeHtml).join("\n")}</pre>` : "";
  const again = isPassing ? "<p><small>This page reloads every two seconds.</small></p>" : "";
  return html(
    code,
    message,
    `<h1>${escapeHtml(message)}</h1>${commands}${again}`,
    isPassing ? { ...retry, refresh: String(RETRY_S) } : retry,
  );
}

/** What this port shows at http://localhost:7080/: everything that can be opened. */
export function startAnswer(
  cluster: string,
  hosts: readonly { name: string; host: string }[],
  request: Pick<IncomingMessage, "headers">,
): OwnAnswer {
  const port = /:\d+$/.exec(request.headers.host ?? "")?.[0] ?? "";
  const entries = hosts.map(({ name, host }) => ({ name, url: `http://${host}${port}/` }));
  const title = `What the cluster "${cluster}" serves`;
  const example = [
    "kubectl create deployment web --image=nginx",
    "kubectl expose deployment web --port=80",
    `curl http://web.default.svc.localhost${port}/`,
  ];
  if (!wantsHtml(request)) {
    return plain(200, entries.length > 0 ? table(entries.map(({ name, url }) => [name, url])).trimEnd() : example.join("\n"));
  }
  const rows = entries.map(
    ({ name, url }) => `<tr><td>${escapeHtml(name)}</td><td><a href="${escapeHtml(url)}">${escapeHtml(url)}</a></td></tr>`,
  );
  const hint = `<p>Nothing yet. Create something, and open it here:</p><pre>${example.map(escapeHtml).join("\n")}</pre>`;
  return html(200, title, `<h1>${escapeHtml(title)}</h1>${rows.length > 0 ? `<table>${rows.join("")}</table>` : hint}`);
}

const plain = (code: number, text: string, headers: Record<string, string> = {}): OwnAnswer => ({
  code,
  headers: { ...headers, "content-type": "text/plain; charset=utf-8", "cache-control": "no-store" },
  body: `${text}\n`,
});

const html = (code: number, title: string, body: string, headers: Record<string, string> = {}): OwnAnswer => ({
  code,
  headers: {
    ...headers,
    "content-type": "text/html; charset=utf-8",
    "cache-control": "no-store",
    "content-security-policy": "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
  },
  body: `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${escapeHtml(title)}</title><style>${STYLE}</style>${body}</html>\n`,
});

const wantsHtml = ({ headers }: Pick<IncomingMessage, "headers">): boolean => (headers.accept ?? "").includes("text/html");

const escapeHtml = (text: string): string => text.replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
