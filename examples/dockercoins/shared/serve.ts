import http from "node:http";

export type Handler = (
  request: http.IncomingMessage,
  body: Buffer,
) => Promise<{ type: string; body: string | Buffer; code?: number }>;

/** Maximum request body size. */
const BODY_LIMIT_BYTES = 1 << 20;
const PORT = Number(process.env["PORT"] || 80);

/**
 * Serves HTTP on $PORT (80) and exits on SIGTERM, which PID 1 of a container must handle
 * explicitly.
 */
export function serve(name: string, handle: Handler): void {
  const server = http.createServer(async (request, response) => {
    try {
      const result = await handle(request, await readBody(request));
      response.writeHead(result.code ?? 200, { "content-type": result.type }).end(result.body);
    } catch (error) {
      response
        .writeHead(500, { "content-type": "text/plain" })
        .end(`${(error as Error).message}\n`);
    }
  });
  server.listen(PORT, () => console.log(`${name} listens on port ${PORT}`));
  exitOnSignal(() => server.close(() => process.exit(0)));
}

/** How long in-flight requests may take to finish after SIGTERM. */
const GRACE_MS = 2_000;

export function exitOnSignal(close: () => void): void {
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.on(signal, () => {
      setTimeout(() => process.exit(0), GRACE_MS).unref();
      close();
    });
  }
}

async function readBody(request: http.IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request) {
    size += chunk.length;
    if (size > BODY_LIMIT_BYTES) throw new Error("the body is too long");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

export const sleep = (delayMs: number) =>
  new Promise<void>((resolve) => setTimeout(resolve, delayMs));
