import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import { loadKubeconfig } from "@flotilla/client";
import { createRestClient } from "@flotilla/client/rest/api-client.ts";
import { restDeps } from "@flotilla/client/rest/call.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import type { ExplainDeps } from "./explain.ts";

/** Runs `callback` with an admin client for the cluster in this state directory. */
export const withApi = <T>(
  clock: Clock,
  stateDir: string,
  callback: (deps: ExplainDeps) => Promise<T>,
): Promise<T> => withKubeconfig(clock, join(stateDir, "admin.conf"), undefined, callback);

/**
 * Runs `callback` with a client for a kubeconfig.
 * @param context defaults to the file's current context
 */
export async function withKubeconfig<T>(
  clock: Clock,
  file: string,
  context: string | undefined,
  callback: (deps: ExplainDeps) => Promise<T>,
): Promise<T> {
  const readFile = (path: string) => readFileSync(path, "utf8");
  const config = loadKubeconfig(file, readFile, context);
  const deps = { clock, readFile, http: createNodeHttp(config.server, config.tls) };
  const api = createRestClient(deps, config);
  try {
    return await callback({ clock, api, rest: restDeps(deps, config) });
  } finally {
    api.close();
  }
}
