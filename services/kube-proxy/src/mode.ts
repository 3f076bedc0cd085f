import type os from "node:os";
import type { Node } from "@flotilla/api";
import type { Counts, Rule } from "@flotilla/forwarding";
import type { BaseDeps } from "@flotilla/process";
import type { Enforcer } from "./network-policy/enforcer.ts";

/** How far a forwarder is behind the rules that it was given. */
export interface Progress {
  /** When it last carried out rules, in milliseconds since the epoch. */
  lastUpdated_ms: number;
  /** How long newer rules have been waiting, or 0 if there are none. */
  waiting_ms: number;
}

/** Carries out the rules that the proxy plans. */
export interface Forwarder {
  /** Replaces all rules. */
  sync(rules: ReadonlyMap<string, Rule>): void;
  /** A forwarder that carries out rules at once doesn't need this. */
  progress?(): Progress;
  /** Returns the keys of the rules that work now. */
  listening(): string[];
  /** Called when kube-proxy ends. */
  closeAll(): void;
}

/** How connections to Services are forwarded: by kube-proxy itself, or by the kernel. */
export interface Mode {
  forwarder: Forwarder;
  /** Makes a range of service addresses reachable from this machine and its pods. */
  add(range: string): Promise<void>;
  remove(range: string): Promise<void>;
  /** Whether the addresses of services are in the machine's own network namespace, and kube-proxy listens at them. */
  sharesPorts: boolean;
  /** Called before the first rules. */
  prepare(): void;
  /** Called after the rules have changed. */
  applied(rules: ReadonlyMap<string, Rule>, node: Node | undefined): void;
}

export interface ModePorts extends BaseDeps {
  policies: Enforcer;
  counts: Counts;
  /** Returns this machine's network cards. */
  interfaces: typeof os.networkInterfaces;
  /** Returns the ranges of addresses that belong to Services. */
  serviceRanges(): readonly string[];
}

export interface ModeConfig {
  podRanges: readonly string[];
  /** Whether this machine gets routes to the addresses of services. */
  routes: boolean;
}
