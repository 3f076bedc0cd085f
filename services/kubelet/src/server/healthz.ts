import { type Listening, servePages } from "@flotilla/process";

const PATHS = ["/healthz", "/livez", "/readyz"];

/**
 * Serves /healthz, /livez and /readyz. They respond with "ok", or with status 500 and the problem.
 */
export function startHealthz(
  address: string,
  port: number,
  healthy: () => boolean,
): Promise<Listening> {
  return servePages(address, port, async (path) => {
    if (!PATHS.includes(path)) return undefined;
    if (healthy()) return { code: 200, body: "ok" };
    return { code: 500, body: "[-]container runtime is not responding\nhealthz check failed\n" };
  });
}
