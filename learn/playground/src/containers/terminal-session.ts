import { hasLength } from "@flotilla/base";
import {
  createShell,
  Input,
  InteractiveShell,
  LineInput,
  type Output,
  type Process,
  splitKeys,
} from "@flotilla/shell";
import type { Container } from "./container.ts";

const SHELLS = /^((\/usr)?\/bin\/)?(sh|bash|ash)$/;

export interface TerminalSession {
  readonly words: readonly string[];
  show(text: string): void;
  /** Calls `listener` with all terminal input. */
  typed(listener: (text: string) => void): void;
  started(process: Process): void;
}

/**
 * Runs a command in a container with a TTY: input is echoed, and Ctrl-C sends SIGINT. A shell also
 * shows a prompt. Returns the exit code.
 */
export function inTerminal(
  container: Container,
  { words, show, typed, started }: TerminalSession,
): Promise<number> {
  const output: Output = { write: (text) => show(text.replace(/\r?\n/g, "\r\n")) };
  if (hasLength(words, 1) && SHELLS.test(words[0])) {
    return container.open(words, { input: Input.of(""), output, errors: output }, (process) => {
      started(process);
      return new Promise((resolve) => {
        const shell = createShell(process, words[0]);
        const interactive = new InteractiveShell({
          shell,
          show,
          onExit: resolve,
          prompt: () => `${process.dir} # `,
        });
        interactive.begin();
        typed((text) => interactive.type(text));
      });
    });
  }

  let running: Process | undefined;
  const input = new LineInput(show, () => running?.send("INT"));
  return container.start(words, { input: new Input(input), output, errors: output }, (process) => {
    running = process;
    started(process);
    typed((text) => {
      for (const key of splitKeys(text)) input.take(key);
    });
  });
}
