import type { Pod } from "@flotilla/api";
import type { Clock, Random } from "@flotilla/base";
import type {
  HttpRequest,
  HttpResponse,
  HttpTransport,
} from "@flotilla/client/rest/http-transport.ts";

/** All I/O of a command. The browser, the CLI and tests each provide an implementation. */
export interface Environment {
  readonly clock: Clock;
  readonly random: Random;
  readonly files: Files;
  /**
   * Connects to the API server of this context. The playground has only one cluster, so it ignores
   * the context.
   */
  connect(context: Context): Connection;
  /** The path of the kubeconfig in `files`. */
  readonly kubeconfig: string;
  /** Reads all of stdin. */
  input(): Promise<string>;
  /** Stdin as a stream, for exec, attach and run. */
  readonly stdin?: AsyncIterable<Uint8Array>;
  /** Undefined if stdin is a file or a pipe. */
  readonly terminal?: Terminal;
  print(text: string | Uint8Array): void;
  printErr(text: string): void;
  /** Forwards a local port to a pod. Undefined if the environment can't listen on ports. */
  forward?(pod: Pod, port: ForwardedPort): Forwarding;
  /**
   * Serves HTTP on a local port, or on any free one if it is 0. Undefined if the environment can't
   * listen on ports.
   */
  serve?(port: number, handle: (request: LocalRequest) => Promise<HttpResponse>): Forwarding;
  /** Handles a JavaScript error instead of printing its message. */
  onBug?(error: Error): void;
  /** Opens an editor, for `kubectl edit`. Rejects if the editor fails. */
  edit?(text: string): Promise<string>;
  /** Aborts when the user presses Ctrl-C. */
  readonly signal: AbortSignal;
  /** A cache that outlives the command, for example for discovery results. */
  readonly cache: Map<string, unknown>;
}

export interface Terminal {
  /**
   * Switches to raw mode, so that every key, including Ctrl-C, goes to the container. Returns a
   * function that restores the mode.
   */
  enterRawMode(): () => void;
}

/** The file system. Paths are absolute or relative to the working directory. */
export interface Files {
  /** Returns undefined if there is no such file. */
  read(path: string): Promise<Uint8Array | undefined>;
  write(path: string, content: string | Uint8Array): Promise<void>;
  /** Creates a directory and its parents. */
  mkdirAll(path: string): Promise<void>;
  /** Returns a file's permissions, such as 0o755. Without this method, no file is executable. */
  mode?(path: string): Promise<number>;
  /** Returns the names in a directory, or undefined if the path isn't a directory. */
  list(path: string): Promise<string[] | undefined>;
}

export interface ForwardedPort {
  /** The local port, or 0 for any free one. */
  readonly local: number;
  readonly remote: number;
  /** Called for each connection. */
  onConnection(): void;
  /** Called when the connection to the pod is lost. */
  onLost(): void;
}

/** A request to a local port. Header names are in lower case. */
export type LocalRequest = Pick<HttpRequest, "method" | "path" | "headers" | "body" | "signal">;

export interface Forwarding {
  /** The local port. */
  readonly port: number;
  close(): void;
}

/** The cluster and user selected by the kubeconfig and flags. */
export interface Context {
  /** The address of the API server, or "" if none is configured. */
  readonly server: string;
  readonly cluster: Readonly<Record<string, unknown>>;
  readonly user: Readonly<Record<string, unknown>>;
}

export interface Connection extends Pick<HttpTransport, "request" | "close"> {
  /** Opens a WebSocket for exec, attach and port-forward. */
  upgrade?(
    path: string,
    headers: Record<string, string | string[]>,
    protocols: readonly string[],
  ): Promise<Channel>;
}

/** A WebSocket that has been opened. */
export interface Channel {
  readonly messages: AsyncIterable<Uint8Array>;
  send(message: Uint8Array): void;
  close(): void;
}
