import { PassThrough } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { type Clock, errorMessage } from "@flotilla/base";
import { execOnNode } from "@flotilla/node-agent/exec-client.ts";
import { Channel } from "@flotilla/rpc";
import type { ClientProcess, ProcessOutput } from "./client.ts";

/**
 * Starts a command on a node, through its agent. Unlike `kubectl exec`, that needs neither the API
 * server nor the node's network, so a client keeps working on the wrong side of a partition.
 */
export function spawnOnNode(
  clock: Clock,
  agentSocket: string,
  command: string[],
  output: ProcessOutput,
): ClientProcess {
  const channel = new Channel(`unix://${agentSocket}`, { clock });
  const stdin = new PassThrough();
  const decoding = (name: "stdout" | "stderr") => {
    const decoder = new StringDecoder();
    return (data: Buffer) => output[name](decoder.write(data));
  };
  const streams = { stdin, stdout: decoding("stdout"), stderr: decoding("stderr") };
  execOnNode(channel, { command, env: {}, terminal: undefined }, streams).exitCode.then(
    (code) => output.closed(`exit code ${code}`),
    (error) => output.closed(errorMessage(error)),
  );
  return { write: (text) => void stdin.write(text), close: () => channel.close() };
}
