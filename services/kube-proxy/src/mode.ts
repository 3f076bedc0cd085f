import type os from "node:os";
import type { Node } from "@flotilla/api";
import type { Counts, Rule } from "@flotilla/forwarding";
import type { BaseDeps } from "@flotilla/process";
import type { Enforcer } from "./network-policy/enforcer.ts";

/** How far a forwarder is behind the rules that it was given. */
export interface Progress {
  /** When it last applied rules, in milliseconds since the epoch. */
  lastUpdatedMs: number;
  /** How long newer rules have been waiting, or 0 if there are none. */
  waitingMs: number;
}

/** Applies the rules that the proxy computes (upstream: proxy.Provider). */
export interface Forwarder {
  /**
   * Replaces all rules.
   * @param onApplied a forwarder with `progress` calls it when these rules are in effect, unless
   *   newer ones have replaced them before
   */
  sync(rules: ReadonlyMap<string, Rule>, onApplied?: () => void): void;
  /**
   * Returns how far the forwarder is behind. It is not needed by a forwarder that applies rules
   * synchronously.
   */
  progress?(): Progress;
  /** Returns the keys of the active rules. */
  listening(): string[];
  /**
   * Returns the connections forwarded to each endpoint. A forwarder that leaves them to the kernel
   * doesn't see them.
   */
  connections?(): Iterable<{ service: string; endpoint: string; count: number }>;
  /** Stops the forwarder's work when kube-proxy shuts down. */
  closeAll(): void;
}

/** How connections to Services are forwarded: by kube-proxy itself, or by the kernel. */
export interface Mode {
  forwarder: Forwarder;
  /** Makes a Service CIDR reachable from this node and its pods. */
  add(range: string): Promise<void>;
  remove(range: string): Promise<void>;
  /** Whether kube-proxy listens on Service IPs in the node's root network namespace. */
  sharesPorts: boolean;
  /** Prepares the node before the first rules are applied. */
  prepare(): void;
  /** Called after the rules have changed. */
  applied(rules: ReadonlyMap<string, Rule>, node: Node | undefined): void;
}

export interface ModeDeps extends BaseDeps {
  policies: Enforcer;
  counts: Counts;
  /** Returns the node's network interfaces. */
  interfaces: typeof os.networkInterfaces;
  /** Returns the Service CIDRs. */
  serviceRanges(): readonly string[];
}

export interface ModeConfig {
  podRanges: readonly string[];
  /** Whether to add routes for the Service CIDRs. */
  routes: boolean;
  /** Whether a connection falls back to other endpoints. Only the userspace mode can do that. */
  retry?: boolean;
}
