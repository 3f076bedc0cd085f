import { Queue } from "@flotilla/base";
import { Input, type Process } from "@flotilla/shell";
import type { CommandClient } from "@flotilla/streaming";
import type { Container } from "./container.ts";
import type { NodeContainers } from "./node-containers.ts";
import { inTerminal } from "./terminal-session.ts";

/** Runs a command in a container for an exec client. Returns its exit code. */
export function runFor(
  client: CommandClient,
  container: Container,
  argv: readonly string[],
  hasTerminal: boolean,
): Promise<number> {
  const stdin = connectStdin(client);
  const show = (text: string) => void client.stdout(Buffer.from(text));
  const started = (process: Process) => client.onClose(() => process.send("HUP"));
  if (hasTerminal) {
    const pump = async (take: (text: string) => void) => {
      for await (const text of stdin) take(text);
    };
    return inTerminal(container, { words: argv, show, started, typed: pump });
  }
  const errors = { write: (text: string) => void client.stderr(Buffer.from(text)) };
  return container.start(
    argv,
    { input: new Input(stdin), output: { write: show }, errors },
    started,
  );
}

/** Attaches a client to a container's main process, as `kubectl attach` does. */
export function attachTo(containers: NodeContainers, id: string, client: CommandClient): void {
  const unsubscribe = containers.find(id)!.log.listen({
    write: (stream, text) => void client[stream](Buffer.from(text)),
    ended: () => client.finish({ status: "Success" }),
  });
  client.onClose(unsubscribe);
  connectStdin(client, containers.typed(id));
}

function connectStdin(client: CommandClient, stdin = new Queue<string>()): Queue<string> {
  const decoder = new TextDecoder();
  client.onStdin((data) => stdin.push(decoder.decode(data, { stream: true })));
  client.onStdinEnd(() => stdin.end());
  client.resume();
  return stdin;
}
