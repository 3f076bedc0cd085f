import { createReadStream } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { dirname, join, posix } from "node:path";
import { pipeline } from "node:stream/promises";
import { ignoreErrorCodes } from "@flotilla/base";
import { type Handler, HttpError, respond, TEXT } from "../http.ts";
import { findLogs, type LogQuery, logLines, parseLogQuery } from "./log-query.ts";

const escapeHtml = (text: string): string =>
  text.replace(/[&<>"']/g, (char) => `&#${char.charCodeAt(0)};`);

async function serveLogQuery(
  dir: string,
  query: LogQuery,
  response: ServerResponse,
): Promise<void> {
  const { files, missing } = findLogs(dir, query);
  response.writeHead(200, { "Content-Type": TEXT });
  for (const file of files) {
    for await (const line of logLines(file, query)) response.write(`${line}\n`);
  }
  response.end(missing.map((name) => `\nlog not found for ${name}\n`).join(""));
}

/**
 * Serves /logs/, which exposes the files in the node's log directory, which also contains the pod
 * logs.
 */
export const systemLogsHandler =
  (podLogsDirectory: string, enableQueries: boolean): Handler =>
  async ({ path, query }, response) => {
    const logQuery = enableQueries && path === "/logs/" ? await parseLogQuery(query) : undefined;
    if (logQuery) return serveLogQuery(dirname(podLogsDirectory), logQuery, response);

    // The path is first joined to "/", so that ".." can't escape the directory.
    const requested = posix.join("/", decodeURIComponent(path.slice("/logs".length)));
    const file = join(dirname(podLogsDirectory), requested);
    const found = await stat(file).catch(
      ignoreErrorCodes("ENOENT", "ENOTDIR", "ENAMETOOLONG", "ERR_INVALID_ARG_VALUE"),
    );
    if (!found) throw new HttpError(404, "404 page not found");

    if (found.isDirectory()) {
      if (!path.endsWith("/")) {
        return void response
          .writeHead(301, { Location: `${path.slice(path.lastIndexOf("/") + 1)}/` })
          .end();
      }
      const entries = await readdir(file, { withFileTypes: true });
      const names = entries.map((entry) => `${entry.name}${entry.isDirectory() ? "/" : ""}`).sort();
      const links = names
        .map((name) => `<a href="${encodeURI(name)}">${escapeHtml(name)}</a>\n`)
        .join("");
      return respond(response, "text/html; charset=utf-8", `<pre>\n${links}</pre>\n`);
    }

    if (!found.isFile()) throw new HttpError(404, "404 page not found");
    // Only what the file contains at this moment is sent.
    response.writeHead(200, { "Content-Type": TEXT, "Content-Length": found.size });
    if (found.size === 0) return void response.end();
    // The headers are sent, so a failure can only close the connection, which `pipeline` does.
    await pipeline(createReadStream(file, { end: found.size - 1 }), response).catch(() => {});
  };
