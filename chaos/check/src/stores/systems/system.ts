import type { NonEmpty } from "@flotilla/base";
import type { StoreAccess, SYSTEM_NAMES } from "../../model/data-store.ts";
import type { Detector } from "../detector.ts";
import type { Server } from "../server.ts";

/** A database or message broker for which there is a built-in client. */
export interface System {
  name: (typeof SYSTEM_NAMES)[number];
  title: string;
  /** Matches the system's server images, but not its exporters, proxies and operators. */
  image: RegExp;
  /** Matches the command that starts a server, for images of other names. */
  program: RegExp;
  /** The system's default port for clients. */
  port: number;
  /**
   * Works out how to test an installation of the system.
   * @param servers one for each replica
   * @throws UntestableError if the built-in client can't test this setup
   */
  propose(servers: NonEmpty<Server>, detector: Detector): StoreAccess;
}
