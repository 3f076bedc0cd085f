import { apiError, type ResourceDefinition } from "@flotilla/api";
import type { StreamOptions } from "@flotilla/streaming";
import type { ServerContext } from "../registry/context.ts";
import type { Operation } from "../registry/dispatch.ts";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import { isTrue } from "../request/request-info.ts";
import type { KubeletClient } from "./kubelet-client.ts";
import { podTarget, resolveContainer } from "./pod-target.ts";

/** Handles pods/NAME/exec and /attach. */
export function execOperation(kubelets: KubeletClient): Operation {
  return async (ctx: ServerContext, call: Call, def: ResourceDefinition): Promise<Reply> => {
    const { pod, node } = await podTarget(ctx, call, def);
    const container = resolveContainer(pod, call.query.get("container"));
    const streams = requestedStreams(call);
    if (["Succeeded", "Failed"].includes(pod.status?.phase ?? "")) {
      throw apiError(
        "BadRequest",
        `cannot exec in a stopped pod; current phase is ${pod.status?.phase}`,
      );
    }
    const path = kubeletPath(call, container, streams);
    return {
      type: "upgrade",
      handle: (request, socket, head) =>
        kubelets.command(
          { clock: ctx.clock, node, path, requested: streams },
          request,
          socket,
          head,
        ),
    };
  };
}

function requestedStreams({ query }: Call): StreamOptions {
  const flag = (name: string) => query.has(name) && isTrue(query.get(name));
  const tty = flag("tty");
  const streams = {
    stdin: flag("stdin"),
    stdout: flag("stdout"),
    stderr: flag("stderr") && !tty,
    tty,
  };
  if (!streams.stdin && !streams.stdout && !streams.stderr) {
    throw apiError("BadRequest", "you must specify at least one of stdin, stdout, stderr");
  }
  return streams;
}

/** Returns the path on the kubelet, which uses different names for the options. */
function kubeletPath(
  { info, query }: Call,
  container: string,
  { stdin, stdout, stderr, tty }: StreamOptions,
): string {
  const options = new URLSearchParams();
  for (const [name, requested] of Object.entries({
    input: stdin,
    output: stdout,
    error: stderr,
    tty,
  })) {
    if (requested) options.set(name, "1");
  }
  if (info.subresource === "exec") {
    const command = query.getAll("command");
    if (command.length === 0) {
      throw apiError("BadRequest", "you must specify at least one command for the container");
    }
    for (const word of command) options.append("command", word);
  }
  return `/${info.subresource}/${[info.namespace, info.name, container].map(encodeURIComponent).join("/")}?${options}`;
}
