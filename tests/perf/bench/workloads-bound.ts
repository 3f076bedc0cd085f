import { request } from "node:https";
import type { BenchApiServer } from "./api-server.ts";

/**
 * Watches a namespace for pods that have a node. Resolves when the watch is open, to an object
 * whose promise `done` resolves when there are `count` of them. A watch costs the API server less
 * than repeated requests.
 */
export async function untilBound(
  server: BenchApiServer,
  namespace: string,
  count: number,
  limitMs: number,
): Promise<{ done: Promise<void> }> {
  const path = `/api/v1/namespaces/${namespace}/pods?watch=true&fieldSelector=${encodeURIComponent("spec.nodeName!=")}`;

  return new Promise((opened, refused) => {
    const watch = request(
      { host: "127.0.0.1", port: server.ports[0], path, ...server.identity, agent: false },
      (response) => {
        let seen = 0;
        let rest = "";
        const done = new Promise<void>((resolve, reject) => {
          const timer = setTimeout(() => {
            watch.destroy();
            reject(
              new Error(
                `${namespace}: ${seen} of ${count} pods have a node after ${limitMs / 1000} s`,
              ),
            );
          }, limitMs);
          response.setEncoding("latin1").on("data", (text: string) => {
            const lines = (rest + text).split("\n");
            rest = lines.pop()!;
            seen += lines.filter((line) => line.startsWith('{"type":"ADDED"')).length;
            if (seen < count) return;
            clearTimeout(timer);
            watch.destroy();
            resolve();
          });
        });
        opened({ done });
      },
    );

    watch.on("error", refused);
    watch.end();
  });
}
