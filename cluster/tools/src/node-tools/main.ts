// `node-tools SOCKET NODE TOOL ARGUMENT...`: the commands in a node's shell that its agent
// implements. Its scripts on the node run this.

import { closeSync, fstatSync, mkdirSync, openSync, readSync, writeFileSync } from "node:fs";
import { get } from "node:http";
import { dirname } from "node:path";
import { sleep, unlessErrorCode } from "@flotilla/base";
import { systemClock as clock } from "@flotilla/process/system-clock.ts";
import { exitOnUncaughtError } from "@flotilla/process/terminal.ts";
import { Channel } from "@flotilla/rpc";
import { NodeAgentService } from "@flotilla/rpc/node";
import { runNodeTool } from "./program.ts";
import type { LogChunk, NodeToolDeps } from "./units.ts";

/** How much of a log is read at most, from its end. */
const MAX_LOG_BYTES = 64 * 1024 * 1024;
const PING_TIMEOUT_MS = 1000;

function readLog(file: string, offset: number): LogChunk {
  const fd = unlessErrorCode(["ENOENT"], () => openSync(file, "r"));
  if (fd === undefined) return { data: Buffer.alloc(0), start: 0, modifiedMs: 0 };
  try {
    const { size, mtimeMs } = fstatSync(fd);
    const start = Math.max(offset > size ? 0 : offset, size - MAX_LOG_BYTES);
    const data = Buffer.alloc(size - start);
    return {
      data: data.subarray(0, readSync(fd, data, 0, data.length, start)),
      start,
      modifiedMs: mtimeMs,
    };
  } finally {
    closeSync(fd);
  }
}

function pingDocker(): Promise<boolean> {
  const signal = AbortSignal.timeout(PING_TIMEOUT_MS);
  return new Promise((resolve) => {
    get({ socketPath: "/run/docker.sock", path: "/_ping", agent: false, signal }, (response) =>
      resolve(response.resume().statusCode === 200),
    ).on("error", () => resolve(false));
  });
}

const [socket = "", node = "", tool = "", ...argv] = process.argv.slice(2);
process.title = tool;
exitOnUncaughtError();
process.stdout.on("error", () => process.exit(1)); // happens with `journalctl | head`
const agent = new Channel(`unix://${socket}`, { clock });
const deps: NodeToolDeps = {
  hostname: node,
  nowMs: () => clock.now(),
  print: (text) => void process.stdout.write(text),
  printErr: (text) => void process.stderr.write(text),
  services: async (action, name) =>
    (await agent.call(NodeAgentService.services, { action, name })).services,
  power: async (action) => void (await agent.call(NodeAgentService.power, { action })),
  pingDocker,
  readLog,
  writeFile(file, text) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  },
  sleep: (ms) => sleep(clock, ms),
};
process.exitCode = await runNodeTool(deps, tool, argv);
agent.close();
