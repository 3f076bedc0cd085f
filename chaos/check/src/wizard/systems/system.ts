import type { NonEmpty } from "@flotilla/base";
import type { Role, WORKLOAD } from "@flotilla/chaos-experiment";
import type * as z from "zod";
import type { Server } from "../server.ts";
import type { Detector } from "./detector.ts";

/** A database or message broker for which there is a built-in client. */
export interface System {
  /** The value of `--system` that selects this system. */
  name: string;
  title: string;
  /** Matches the system's server images, but not its exporters, proxies and operators. */
  image: RegExp;
  /** The system's default port for clients. */
  port: number;
  /**
   * Proposes how to test an installation of the system.
   * @param servers one for each replica
   * @throws AnswerError if the built-in client can't test this setup
   */
  propose(servers: NonEmpty<Server>, detector: Detector): Promise<Proposal>;
}

/** How to test a system. */
export interface Proposal {
  /** The client workload, without the variables that the detector has collected. */
  workload: Partial<z.input<typeof WORKLOAD>>;
  /** How to tell which pod is the primary. */
  primary?: Pick<Role, "command" | "container" | "service">;
  /**
   * How long the system is configured to wait before it fails over. Missing if it isn't known to
   * fail over.
   */
  failoverSeconds?: number;
  /**
   * Whether the system may keep its leader lock in the Kubernetes API, so that a primary that still
   * reaches the API stays the primary.
   */
  locksInApi?: boolean;
}
