import { Readable } from "node:stream";
import { type Clock, hasLength } from "@flotilla/base";
import { execOnNode } from "@flotilla/node-agent/exec-client.ts";
import { Channel } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import type { Process, Program } from "@flotilla/shell";
import type { HostConfig } from "../../labs/index.ts";

const TIMEOUT_MS = 30_000;

/** Creates the `flotilla` command of a drill's scripts, which only has `ssh`. */
export const flotillaProgram = (clock: Clock, control: Channel, config: HostConfig): Program => ({
  names: ["flotilla"],
  async run(process) {
    const [subcommand, node, ...words] = process.args;
    if (subcommand !== "ssh" || node === undefined || words.length === 0) {
      process.errors.write("flotilla: a drill's scripts can only run: flotilla ssh NODE SCRIPT\n");
      return 2;
    }
    const { agentSocket } = await control.call(
      ControlService.nodeShell,
      { node },
      { timeoutMs: TIMEOUT_MS },
    );
    const agent = new Channel(`unix://${agentSocket}`, { clock });
    process.onExit(() => agent.close());
    const start = {
      command: hasLength(words, 1) ? ["/bin/sh", "-c", ...words] : words,
      env: { PATH: config.env["PATH"] ?? "" },
    };
    const stdout = (data: Buffer) => process.output.write(String(data));
    const stderr = (data: Buffer) => process.errors.write(String(data));
    return execOnNode(
      agent,
      { ...start, terminal: undefined },
      { stdin: Readable.from(readInput(process)), stdout, stderr },
    ).exitCode;
  },
});

/**
 * Yields a process's input as buffers. The shell's pipes carry text, so a script must encode binary
 * data.
 */
async function* readInput({ input }: Process): AsyncGenerator<Buffer> {
  for (let text = await input.read(); text !== undefined; text = await input.read()) {
    yield Buffer.from(text);
  }
}
