import type { Readable } from "node:stream";
import type { Channel } from "@flotilla/rpc";
import {
  type ExecReply,
  type ExecStart,
  NodeAgentService,
  type TerminalSize,
} from "@flotilla/rpc/node";

export interface ExecStreams {
  stdin: Readable;
  stdout(data: Buffer): void;
  stderr(data: Buffer): void;
}

export interface RemoteCommand {
  /**
   * The command's exit code. Rejects with an RpcError if the command can't be started, or if the
   * connection to the agent breaks.
   */
  exitCode: Promise<number>;
  resize(size: TerminalSize): void;
}

/**
 * Runs a command on a node.
 * @param channel leads to the node's agent. Closing it hangs up on the command
 */
export function execOnNode(
  channel: Channel,
  start: ExecStart,
  streams: ExecStreams,
): RemoteCommand {
  const { stdin } = streams;
  const exited = Promise.withResolvers<number>();
  const onReply = ({ kind }: ExecReply) => {
    if (kind?.$case === "stdinRead") {
      stdin.resume();
    } else if (kind?.$case === "exitCode") {
      exited.resolve(kind.value);
    } else if (kind) {
      streams[kind.$case](kind.value);
    }
  };
  const requests = channel.stream(NodeAgentService.exec, onReply, exited.reject);
  const send = (value: Buffer) => {
    stdin.pause();
    requests.write({ kind: { $case: "stdin", value } });
  };
  const sendEnd = () => send(Buffer.alloc(0));
  requests.write({ kind: { $case: "start", value: start } });
  stdin.on("data", send).once("end", sendEnd).once("error", sendEnd);
  return {
    exitCode: exited.promise.finally(() => stdin.off("data", send).off("end", sendEnd).pause()),
    resize: (value) => requests.write({ kind: { $case: "resize", value } }),
  };
}
