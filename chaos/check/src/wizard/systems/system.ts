import type { NonEmpty } from "@flotilla/base";
import type { Role, WORKLOAD } from "@flotilla/chaos-experiment";
import type * as z from "zod";
import type { Server } from "../server.ts";
import type { Detector } from "./detector.ts";

/** A database or message broker for which there is a built-in client. */
export interface System {
  /** Its value for `--system`. */
  name: string;
  title: string;
  /**
   * Matches the names of its server images, but not those of its exporters, proxies and operators.
   */
  image: RegExp;
  /** The port on which it serves clients by default. */
  port: number;
  /**
   * @param servers one for each replica
   * @throws AnswerError if the built-in client can't test this setup
   */
  propose(servers: NonEmpty<Server>, detector: Detector): Promise<Proposal>;
}

/** How to test a system. */
export interface Proposal {
  /** Without the variables that the detector has collected. */
  workload: Partial<z.input<typeof WORKLOAD>>;
  /** How to tell which pod is the primary. */
  primary?: Pick<Role, "command" | "container" | "service">;
  /**
   * How long the system is configured to wait before it fails over. Missing if it isn't known to
   * fail over.
   */
  failoverSeconds?: number;
  /**
   * Whether it may keep its leader lock in the Kubernetes API, so that a primary that still reaches
   * the API stays the primary.
   */
  locksInApi?: boolean;
}
