import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";

const TYPES: Record<string, string> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".json": "application/json",
  ".wasm": "application/wasm",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};

/** Serves a directory as static files under a path prefix. Returns its URL. */
export async function serveDirectory(
  dir: string,
  prefix = "/",
): Promise<{ address: string; close(): void }> {
  const server = createServer(({ url = "" }, response) => {
    const path = join(
      dir,
      url
        .replace(/\?.*/, "")
        .slice(prefix.length)
        .replace(/(^|\/)$/, "$1index.html"),
    );
    if (!url.startsWith(prefix) || !existsSync(path)) return void response.writeHead(404).end();
    response
      .writeHead(200, { "content-type": TYPES[extname(path)] ?? "text/plain" })
      .end(readFileSync(path));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}`;
  return {
    address,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
