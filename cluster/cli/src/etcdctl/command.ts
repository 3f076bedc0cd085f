import type { Clock } from "@flotilla/base";
import type { Dial } from "@flotilla/rpc";
import type { Command, OptionValues } from "commander";
import type { EtcdClient } from "./client.ts";
import type { Format } from "./output.ts";

/** What the commands get from outside. */
export interface CtlPorts {
  clock: Clock;
  print: (text: string | Buffer) => void;
  tell: (text: string) => void;
  /** Reads the standard input to its end. */
  input: () => Promise<Buffer>;
  /** Runs a program with these variables besides those that etcdctl has. Resolves to its exit code. */
  run: (command: readonly string[], variables: Readonly<Record<string, string>>) => Promise<number>;
  /** Writes a file, which gets its name only when it is complete. */
  save: (file: string, parts: AsyncIterable<Buffer>) => Promise<void>;
  /** Opens connections. By default they are real sockets. */
  dial?: Dial;
  /** Returns a signal that is aborted by Ctrl-C or SIGTERM. They end the process at once if nobody has called this. */
  interruption: () => AbortSignal;
}

export interface Session extends CtlPorts {
  client: EtcdClient;
  format: Format;
}

/** Adds a command that talks to the store. `work` gets its arguments and options. */
export type Add = (
  parent: Command,
  usage: string,
  summary: string,
  work: (session: Session, args: string[], options: OptionValues) => Promise<void>,
) => Command;
