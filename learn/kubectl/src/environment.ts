import type { Pod } from "@flotilla/api";
import type { Clock, Random } from "@flotilla/base";
import type { HttpTransport } from "@flotilla/client/rest/http-transport.ts";

/** Everything that a command can touch. A web page, a terminal and a test each bring their own. */
export interface Environment {
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
  /** Sends requests to the API server of this context. In a web page there is only one cluster, so the context doesn't matter. */
  connect(context: Context): Connection;
  /** The path of the kubeconfig in `files`. */
  readonly kubeconfig: string;
  /** Reads the whole standard input. */
  input(): Promise<string>;
  /** The standard input as it arrives, for exec, attach and run. */
  readonly keys?: AsyncIterable<Uint8Array>;
  /** The terminal of the standard input. Undefined if it is a file or a pipe. */
  readonly terminal?: Terminal;
  print(text: string | Uint8Array): void;
  complain(text: string): void;
  /** Lets the user's programs reach a port of a pod. Undefined where there are no such programs. */
  forward?(pod: Pod, port: ForwardedPort): Forwarding;
  /** Lets the user change a text, as `kubectl edit` needs. Rejects if the editor fails. */
  edit?(text: string): Promise<string>;
  /** Aborts when the user presses Ctrl-C. */
  readonly signal: AbortSignal;
  /** What commands remember for later ones, such as the kinds that the server has. */
  readonly memory: Map<string, unknown>;
}

export interface Terminal {
  /** Lets each key arrive as it is typed, also Ctrl-C, because the program in a container handles it. Returns a function that ends this. */
  takeKeys(): () => void;
}

/** Files that commands read and write. Paths are relative to the user's current folder, or begin with a slash. */
export interface Files {
  /** Returns undefined if there is no such file. */
  read(path: string): Promise<Uint8Array | undefined>;
  write(path: string, content: string | Uint8Array): Promise<void>;
  /** Makes a folder, with those around it. */
  folder(path: string): Promise<void>;
  /** Returns the rights of a file, such as 0o755. Without it, no file is a program. */
  mode?(path: string): Promise<number>;
  /** Returns the names in a folder, or undefined if this isn't a folder. */
  list(path: string): Promise<string[] | undefined>;
}

export interface ForwardedPort {
  /** The port on the user's computer, or 0 for any that is free. */
  readonly local: number;
  readonly remote: number;
  /** Called for each connection. */
  used(): void;
  /** Called when the pod can't be reached any more. */
  lost(): void;
}

export interface Forwarding {
  /** The port on the user's computer. */
  readonly port: number;
  close(): void;
}

/** The cluster and the user that the kubeconfig and the flags have chosen. */
export interface Context {
  /** The address of the API server, or "" if none is configured. */
  readonly server: string;
  readonly cluster: Readonly<Record<string, unknown>>;
  readonly user: Readonly<Record<string, unknown>>;
}

export interface Connection extends Pick<HttpTransport, "request" | "close"> {
  /** Opens a WebSocket for exec, attach and port-forward. */
  upgrade?(path: string, headers: Record<string, string | string[]>, protocols: readonly string[]): Promise<Channel>;
}

/** A WebSocket that has been opened. */
export interface Channel {
  readonly messages: AsyncIterable<Uint8Array>;
  send(message: Uint8Array): void;
  close(): void;
}
