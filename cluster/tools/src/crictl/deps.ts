import type { Clock } from "@flotilla/base";
import type { LogDeps, LogOptions } from "@flotilla/cri/log-stream.ts";
import type { UnaryMethod } from "@flotilla/rpc";

export interface CrictlDeps {
  clock: Clock;
  /**
   * Calls a CRI method at an endpoint.
   * @throws RpcError
   */
  call<Q, R>(endpoint: string, method: UnaryMethod<Q, R>, request: Q): Promise<R>;
  /** Returns the endpoint from CONTAINER_RUNTIME_ENDPOINT or /etc/crictl.yaml. */
  defaultEndpoint(): string;
  print(data: string | Uint8Array): void;
  printErr(data: string | Uint8Array): void;
  streamLog(path: string, options: LogOptions, deps: LogDeps): Promise<void>;
  /**
   * Connects the process's streams to the URL that Exec has returned.
   * @throws Error if the command fails
   */
  stream(url: string, options: { stdin: boolean; tty: boolean }): Promise<void>;
}

/** What a command gets: `call` is bound to the selected endpoint. */
export interface Session extends Omit<CrictlDeps, "call" | "defaultEndpoint"> {
  call<Q, R>(method: UnaryMethod<Q, R>, request: Q): Promise<R>;
}
