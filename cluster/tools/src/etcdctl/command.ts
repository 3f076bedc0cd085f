import type { Clock } from "@flotilla/base";
import type { Dial } from "@flotilla/rpc";
import type { Command, OptionValues } from "commander";
import type { EtcdClient } from "./client.ts";
import type { Format } from "./output.ts";

/** The injected dependencies of the commands. */
export interface CtlDeps {
  clock: Clock;
  print: (text: string | Buffer) => void;
  printErr: (text: string) => void;
  /** Reads stdin to EOF. */
  input: () => Promise<Buffer>;
  /** Runs a command with additional environment variables. Resolves to its exit code. */
  run: (command: readonly string[], variables: Readonly<Record<string, string>>) => Promise<number>;
  /** Writes a file atomically. */
  save: (file: string, chunks: AsyncIterable<Buffer>) => Promise<void>;
  /** Opens connections. By default they are real sockets. */
  dial?: Dial;
  /**
   * Returns a signal that Ctrl-C or SIGTERM aborts. Until this is called, they terminate the
   * process immediately.
   */
  interruption: () => AbortSignal;
}

export interface Session extends CtlDeps {
  client: EtcdClient;
  format: Format;
}

/** Adds a command that calls etcd. `handler` gets its arguments and options. */
export type Add = (
  parent: Command,
  usage: string,
  summary: string,
  handler: (session: Session, args: string[], options: OptionValues) => Promise<void>,
) => Command;
