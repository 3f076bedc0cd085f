import type { ApiClient, ClientConfig } from "@flotilla/client";
import type { BaseDeps } from "@flotilla/process";
import type { HostLayout } from "./layout.ts";
import type { Terminal } from "./output.ts";

export interface HostDeps extends BaseDeps {
  terminal: Terminal;
  connect(config: ClientConfig): ApiClient;
  /** The directory with the component bundles. */
  dist: string;
  /** The PATH for system binaries. */
  path: string;
  /**
   * Starts supervising the node's processes. If undefined, the init system or a detached process
   * does it.
   */
  supervise?: (layout: HostLayout, node: string) => Promise<void>;
  /** The command that the user typed, such as `./flotilla`. */
  program: string;
}
