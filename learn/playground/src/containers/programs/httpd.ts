import { beforeFirst } from "@flotilla/base";
import { Directory, File, Input, type Process, parseOptions, UsageError } from "@flotilla/shell";
import { type HttpRequest, type HttpResponse, NetworkError } from "../../network/pod-network.ts";
import type { ContainerProgram } from "../image.ts";

const NOT_FOUND: HttpResponse = {
  status: 404,
  body: "<HTML><HEAD><TITLE>404 Not Found</TITLE></HEAD>\n<BODY><H1>404 Not Found</H1>\nThe requested URL was not found\n</BODY></HTML>\n",
};

/**
 * BusyBox's httpd: httpd -f -p PORT -h DIR. It runs the files in /cgi-bin, and /cgi-bin/index.cgi
 * for a directory without index.html.
 */
export const httpd: ContainerProgram = {
  names: ["httpd"],
  run(process, api) {
    const { given: flags } = parseOptions(process, "fvp:h:c:");
    const { files } = process.system;
    const root = process.path(flags.get("h") ?? ".");
    const port = Number((flags.get("p") ?? "80").split(":").at(-1));
    if (!(files.find(root) instanceof Directory)) {
      throw new UsageError(
        `can't change directory to '${flags.get("h")}': No such file or directory`,
      );
    }
    api.listen(process, port, {
      http(request, client) {
        const name = `${root}${beforeFirst(request.path, "?")}`;
        const candidates =
          files.find(name) instanceof Directory
            ? [`${name}/index.html`, `${root}/cgi-bin/index.cgi`]
            : [name];
        const path = candidates.find((candidate) => files.find(candidate) instanceof File);
        if (path === undefined) return NOT_FOUND;
        return path.startsWith(`${root}/cgi-bin/`)
          ? runCgi(process, path, request, client)
          : { status: 200, body: files.read(path) };
      },
    });
    return process.unlessKilled(new Promise<never>(() => {}));
  },
};

/**
 * Runs a CGI script (RFC 3875). Its stderr is the server's.
 * @throws NetworkError if the server is killed meanwhile
 */
async function runCgi(
  server: Process,
  script: string,
  request: HttpRequest,
  client: string,
): Promise<HttpResponse> {
  let text = "";
  const child = server.child([script], {
    input: Input.of(request.body),
    output: { write: (more) => void (text += more) },
  });
  child.variables = new Map([
    ...server.variables,
    ["REQUEST_METHOD", request.method],
    ["REQUEST_URI", request.path],
    ["QUERY_STRING", request.path.slice(beforeFirst(request.path, "?").length + 1)],
    ["REMOTE_ADDR", client],
    ...Object.entries(request.headers).map(
      ([name, value]) => [`HTTP_${name.toUpperCase().replaceAll("-", "_")}`, value] as const,
    ),
  ]);
  await server.runChild(child);
  if (server.signal.aborted) throw new NetworkError("Connection reset by peer");

  const [, head = "", body = text] = /^([\s\S]*?)\r?\n\r?\n([\s\S]*)$/.exec(text) ?? [];
  const fields = [...head.matchAll(/^([\w-]+): *(.*)$/gm)].map(
    ([, name = "", value = ""]) => [name.toLowerCase(), value] as const,
  );
  const { status = "", ...headers } = Object.fromEntries(fields);
  return { status: Number.parseInt(status, 10) || 200, headers, body };
}
