import { readFile } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { ignoreErrorCodes } from "@flotilla/base";

const TYPES: Record<string, string> = {
  html: "text/html; charset=utf-8",
  js: "text/javascript; charset=utf-8",
  css: "text/css; charset=utf-8",
  svg: "image/svg+xml",
  json: "application/json",
  woff2: "font/woff2",
};
/** Precompressed variants that the build writes next to each file, smallest first. */
const ENCODINGS = [
  { name: "br", extension: ".br" },
  { name: "gzip", extension: ".gz" },
];
const NOT_BUILT = "The dashboard is missing from this build; build it with: npm run build\n";

/**
 * Sends a file of the dashboard's bundle.
 * @param name "index.html" or "assets/…"
 * @returns false if there is no such file
 */
export async function sendAsset(
  dir: string,
  name: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<boolean> {
  if (!/^(index\.html|assets\/[\w-]+(\.[\w-]+)*)$/.test(name)) return false;

  const accepted = String(request.headers["accept-encoding"] ?? "").split(/\s*,\s*/);
  const headers: Record<string, string> = {
    "content-type": TYPES[name.split(".").at(-1)!] ?? "application/octet-stream",
    // The names of all files but index.html contain a hash of their contents.
    "cache-control": name === "index.html" ? "no-cache" : "private, max-age=31536000, immutable",
    vary: "accept-encoding",
  };

  for (const { name: encoding, extension } of [
    ...ENCODINGS.filter((one) => accepted.includes(one.name)),
    { name: "", extension: "" },
  ]) {
    const body = await readFile(join(dir, name + extension)).catch(
      ignoreErrorCodes("ENOENT", "ENOTDIR", "EISDIR", "ENAMETOOLONG"),
    );
    if (!body) continue;
    response
      .writeHead(200, encoding ? { ...headers, "content-encoding": encoding } : headers)
      .end(request.method === "HEAD" ? undefined : body);
    return true;
  }

  if (name === "index.html") {
    response.writeHead(503, { "content-type": "text/plain; charset=utf-8" }).end(NOT_BUILT);
  }
  return name === "index.html";
}
