import { readFileSync } from "node:fs";
import { loadKubeconfig } from "@flotilla/client";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import { type ApiServer, apiServerOver } from "./api-server.ts";

/** Runs `fn` with a temporary connection. The admin authenticates with a client certificate. */
export async function withApiServer<T>(
  kubeconfig: string,
  fn: (api: ApiServer) => Promise<T>,
): Promise<T> {
  const config = loadKubeconfig(kubeconfig, (path) => readFileSync(path, "utf8"));
  const http = createNodeHttp(config.server, config.tls);
  try {
    return await fn(apiServerOver(http));
  } finally {
    http.close();
  }
}
