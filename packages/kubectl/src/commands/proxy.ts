import { untilAborted } from "@flotilla/base";
import type { HttpResponse } from "@flotilla/client/rest/http-transport.ts";
import { type Call, command } from "../command.ts";
import type { Forwarding, LocalRequest } from "../environment.ts";
import { CommandError, ConnectionError, formatError } from "../errors.ts";
import { int } from "../flags/flag.ts";

/**
 * The default of upstream's --reject-paths. Otherwise, any local process could run commands in
 * pods.
 */
const REJECTED_PATHS = /^\/api\/.*\/pods\/.*\/(exec|attach)/;

export const proxy = command({
  name: "proxy",
  summary: "Run a proxy to the Kubernetes API server",
  usage: "[--port=PORT]",
  examples: [["kubectl proxy &", "Serve the API at http://localhost:8001, with your credentials"]],
  flags: { port: { ...int("The local port. 0 picks a random one.", 8001), short: "p" } },
  async run(call) {
    const { env, flags, print } = call;
    if (!env.serve) throw new CommandError("this kubectl can't open ports on your computer");
    let listener: Forwarding;
    try {
      listener = env.serve(flags.port, (request) => handle(call, request));
    } catch (error) {
      throw new CommandError(
        `listen tcp 127.0.0.1:${flags.port}: bind: ${formatError(error).toLowerCase()}`,
        1,
        { cause: error },
      );
    }
    print(`Starting to serve on 127.0.0.1:${listener.port}\n`);
    await untilAborted(env.signal);
    listener.close();
  },
});

async function handle({ server, printErr }: Call, request: LocalRequest): Promise<HttpResponse> {
  if (REJECTED_PATHS.test(request.path)) return textResponse(403, "Forbidden\n");
  try {
    return await server.relay(request);
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    printErr(`Error while proxying request: ${error.message}\n`);
    return textResponse(500, "");
  }
}

function textResponse(status: number, text: string): HttpResponse {
  async function* body() {
    yield new TextEncoder().encode(text);
  }
  return { status, headers: { "content-type": "text/plain; charset=utf-8" }, body: body() };
}
