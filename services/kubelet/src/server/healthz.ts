import { type Listening, servePages } from "@flotilla/process";

const PATHS = ["/healthz", "/livez", "/readyz"];

/**
 * Serves /healthz, /livez and /readyz. As upstream's, they only show that the process responds. The
 * state of the container runtime is in the node's Ready condition.
 */
export const startHealthz = (address: string, port: number): Promise<Listening> =>
  servePages(address, port, async (path) =>
    PATHS.includes(path) ? { code: 200, body: "ok" } : undefined,
  );
