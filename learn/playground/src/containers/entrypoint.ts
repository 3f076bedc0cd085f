import type { Queue } from "@flotilla/base";
import { Input, type Process } from "@flotilla/shell";
import type { Container } from "./container.ts";
import { inTerminal } from "./terminal-session.ts";

type Start = (
  container: Container,
  argv: readonly string[],
  stdin: Queue<string>,
  started: (process: Process) => void,
) => Promise<number>;

/** Starts a container's main process, with its output going to the container's log. */
export const withoutTerminal: Start = (container, argv, stdin, started) => {
  const { log } = container;
  const output = log.output("stdout");
  const errors = log.output("stderr");
  return container.start(argv, { input: new Input(stdin), output, errors }, started);
};

/** Starts the main process of a container with `tty: true`. */
export const withTerminal: Start = (container, argv, stdin, started) => {
  const output = container.log.output("stdout");
  return inTerminal(container, {
    words: argv,
    started,
    show: (text) => output.write(text),
    async typed(take) {
      for await (const text of stdin) take(text);
    },
  });
};
