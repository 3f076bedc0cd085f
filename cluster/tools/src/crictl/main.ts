import { readFileSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import { streamLog } from "@flotilla/cri/log-file.ts";
import { systemClock as clock } from "@flotilla/process/system-clock.ts";
import { exitOnUncaughtError } from "@flotilla/process/terminal.ts";
import { Channel } from "@flotilla/rpc";
import { parse } from "yaml";
import type { CrictlDeps } from "./deps.ts";
import { runCrictl } from "./program.ts";
import { streamCommand } from "./stream.ts";

const CONFIG = "/etc/crictl.yaml";
const DEFAULT_ENDPOINT = "unix:///run/containerd/containerd.sock";

function configuredEndpoint(): string | undefined {
  return parse(unlessErrorCode(["ENOENT"], () => readFileSync(CONFIG, "utf8")) ?? "")?.[
    "runtime-endpoint"
  ];
}

process.title = "crictl";
exitOnUncaughtError();
process.stdout.on("error", () => process.exit(1)); // happens with `crictl logs | head`
let channel: Channel | undefined;
const deps: CrictlDeps = {
  clock,
  call(endpoint, method, request) {
    channel ??= new Channel(endpoint, { clock });
    return channel.call(method, request);
  },
  defaultEndpoint: () =>
    process.env["CONTAINER_RUNTIME_ENDPOINT"] || configuredEndpoint() || DEFAULT_ENDPOINT,
  print: (data) => void process.stdout.write(data),
  printErr: (data) => void process.stderr.write(data),
  streamLog: (path, options, logDeps) =>
    streamLog(path, options, logDeps, new AbortController().signal),
  stream: streamCommand,
};
process.exitCode = await runCrictl(deps, process.argv.slice(2));
channel?.close();
