import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import { loadKubeconfig } from "@flotilla/client";
import { createRestClient } from "@flotilla/client/rest/api-client.ts";
import { restPorts } from "@flotilla/client/rest/call.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import type { LookPorts } from "./explain.ts";

/** Connects with the API of the cluster in this folder, as its administrator. */
export const withApi = <T>(clock: Clock, stateDir: string, work: (ports: LookPorts) => Promise<T>): Promise<T> =>
  withKubeconfig(clock, join(stateDir, "admin.conf"), undefined, work);

/** Connects with the API of a cluster. @param context by default the file's current one */
export async function withKubeconfig<T>(
  clock: Clock,
  file: string,
  context: string | undefined,
  work: (ports: LookPorts) => Promise<T>,
): Promise<T> {
  const readFile = (path: string) => readFileSync(path, "utf8");
  const config = loadKubeconfig(file, readFile, context);
  const ports = { clock, readFile, http: createNodeHttp(config.server, config.tls) };
  const api = createRestClient(ports, config);
  try {
    return await work({ clock, api, rest: restPorts(ports, config) });
  } finally {
    api.close();
  }
}
