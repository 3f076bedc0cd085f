import type { Pod } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import { type Call, command } from "../command.ts";
import { type FileSpec, parseFileSpec } from "../copy/file-spec.ts";
import { packFiles } from "../copy/pack.ts";
import { unpack } from "../copy/unpack.ts";
import { CommandError } from "../errors.ts";
import { bool, text } from "../flags/flag.ts";
import { resolveContainer } from "../pods/containers.ts";
import { runRemote } from "../pods/remote-command.ts";

const FLAGS = {
  container: text("The container.", "c"),
  "no-preserve": bool(
    "Don't preserve the permissions and ownership of files that are copied into a container.",
  ),
};
type CopyCall = Call<typeof FLAGS>;
type Remote = FileSpec & { readonly pod: string };

export const cp = command({
  name: "cp",
  summary: "Copy files and directories to and from containers",
  usage: "<file-spec-src> <file-spec-dest>",
  examples: [
    ["kubectl cp page.html web-1:/www", "A file into a pod, whose image must contain tar"],
    ["kubectl cp shop/web-1:/var/log/nginx logs", "A directory from a pod in the namespace shop"],
  ],
  flags: FLAGS,
  async run(call) {
    if (!hasLength(call.args, 2)) throw new CommandError("source and destination are required");
    const from = parseFileSpec(call.args[0]);
    const to = parseFileSpec(call.args[1]);
    if (from.pod && to.pod) {
      throw new CommandError("one of src or dest must be a local file specification");
    }
    if (from.path === "" || to.path === "") throw new CommandError("filepath can not be empty");
    if (from.pod) return copyFrom(call, from as Remote, to.path);
    if (to.pod) return copyTo(call, from.path, to as Remote);
    throw new CommandError("one of src or dest must be a remote file specification");
  },
});

async function copyFrom(call: CopyCall, from: Remote, to: string): Promise<void> {
  const { env, path } = call;
  const chunks: Uint8Array[] = [];
  // As upstream, tar's stderr goes to stdout.
  await runIn(call, from, ["tar", "cf", "-", from.path], {
    print: (chunk) => chunks.push(chunk),
    printErr: call.print,
  });
  const instead = `${path.split(" ")[0]} exec -n ${JSON.stringify(from.namespace ?? "")} ${JSON.stringify(from.pod)} -- tar cf - ${JSON.stringify(from.path)} | tar xf -`;
  await unpack(env.files, chunks, { from: from.path, to, instead, printErr: call.printErr });
}

async function copyTo(call: CopyCall, from: string, to: Remote): Promise<void> {
  const { files } = call.env;
  if (!(await files.list(from)) && !(await files.read(from))) {
    throw new CommandError(`${from} doesn't exist in local filesystem`);
  }
  const isDirectory = await runIn(call, to, ["test", "-d", to.path], {
    print() {},
    printErr() {},
  }).then(
    () => true,
    () => false,
  );
  const target = isDirectory
    ? `${to.path.replace(/\/$/, "")}/${from.replace(/\/$/, "").split("/").at(-1)}`
    : to.path;
  const slash = target.lastIndexOf("/");
  const dir = slash < 0 ? "." : target.slice(0, slash) || "/";
  const noPreserve = call.flags["no-preserve"] ? ["--no-same-permissions", "--no-same-owner"] : [];
  const stdin = packFiles(files, from, target.slice(slash + 1));
  const print = (chunk: Uint8Array) => call.env.print(chunk);
  await runIn(call, to, ["tar", ...noPreserve, "-xmf", "-", "-C", dir], {
    print,
    printErr: call.printErr,
    stdin,
  });
}

interface Streams {
  print(chunk: Uint8Array): void;
  printErr(text: string): void;
  readonly stdin?: AsyncIterable<Uint8Array>;
}

/**
 * Runs a command in the pod.
 * @throws ApiError, CommandError
 */
async function runIn(
  call: CopyCall,
  { pod: name, namespace = call.namespace }: Remote,
  argv: readonly string[],
  streams: Streams,
): Promise<void> {
  const { server, env, flags } = call;
  const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
  const pod = await server.request<Pod>(path);
  const { phase } = pod.status ?? {};
  if (phase === "Succeeded" || phase === "Failed") {
    throw new CommandError(
      `cannot exec into a container in a completed pod; current phase is ${phase}`,
    );
  }

  const container = resolveContainer(pod, flags.container, streams.printErr);
  const encoder = new TextEncoder();
  const print = (chunk: string | Uint8Array) =>
    streams.print(typeof chunk === "string" ? encoder.encode(chunk) : chunk);
  const streamEnv = {
    ...env,
    print,
    printErr: streams.printErr,
    ...(streams.stdin && { stdin: streams.stdin }),
  };

  await runRemote(
    { env: streamEnv, server },
    {
      path: `${path}/exec`,
      query: { container },
      command: argv,
      stdin: streams.stdin !== undefined,
    },
  );
}
