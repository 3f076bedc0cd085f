import type { ApiClient, ClientConfig } from "@flotilla/client";
import type { BasePorts } from "@flotilla/process";
import type { HostLayout } from "./layout.ts";
import type { Terminal } from "./output.ts";

export interface HostPorts extends BasePorts {
  terminal: Terminal;
  connect(config: ClientConfig): ApiClient;
  /** The folder of the components' bundles. */
  dist: string;
  /** Where the system's programs are. */
  path: string;
  /** Keeps the node's processes running. Undefined: the init system does it, or a process of its own. */
  keep?: (layout: HostLayout, node: string) => void;
  /** The command that the user typed, such as `./flotilla`. */
  program: string;
}
