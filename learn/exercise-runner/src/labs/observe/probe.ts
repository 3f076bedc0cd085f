import { ConfigMaps, isNotFound } from "@flotilla/api";
import { type Clock, raceTimeout, withTimeout } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { Probe, ProbeResult } from "@flotilla/exercises/labs";
import type { Control } from "../lab/control.ts";
import { repeat } from "./repeat.ts";

const TIMEOUT_MS = 10_000;
/**
 * How long a write may be pending before the next one starts. One that is stuck says nothing about
 * the others.
 */
const STUCK_WRITE_MS = 1000;
/** The object that probes change. */
const COUNTER = "lab-writes";
/** Bounds the number of distinct response bodies that are counted. */
const MAX_BODIES = 100;

export interface ProbeDeps {
  clock: Clock;
  api: ApiClient;
  control: Control;
  httpGet: (url: string) => Promise<string>;
  namespace: string;
  values: Readonly<Record<string, unknown>>;
}

/** Sends requests for the duration of a step, and keeps statistics. */
export class ProbeRun {
  private readonly clock: Clock;
  private ok = 0;
  private failed = 0;
  private gapMs = 0;
  private lastOkMs: number | undefined;
  private readonly answers = new Map<string, number>();
  private first: { atMs: number; text: string } | undefined;
  private last: { atMs: number; text: string } | undefined;

  constructor(probe: Probe, deps: ProbeDeps, signal: AbortSignal, changed: () => void) {
    this.clock = deps.clock;
    const attempt = probe.write ? writer(deps) : reader(probe.http!, deps);
    const once = async () => {
      try {
        this.succeeded(await attempt());
      } catch {
        this.failed++; // the probe measures failures, whatever their cause
      }
      changed();
    };
    const onceUnlessStuck = async () =>
      void (await raceTimeout(deps.clock, STUCK_WRITE_MS, once()));
    void repeat(deps.clock, probe.everyMs, probe.write ? onceUnlessStuck : once, signal);
  }

  private succeeded(text: string): void {
    const atMs = this.clock.monotonic();
    this.ok++;
    this.gapMs = Math.max(this.gapMs, atMs - (this.lastOkMs ?? atMs));
    this.lastOkMs = atMs;
    this.first ??= { atMs, text };
    this.last = { atMs, text };
    if (this.answers.size < MAX_BODIES || this.answers.has(text)) {
      this.answers.set(text, (this.answers.get(text) ?? 0) + 1);
    }
  }

  get result(): ProbeResult {
    const silenceMs = this.lastOkMs === undefined ? 0 : this.clock.monotonic() - this.lastOkMs;
    const { first, last } = this;
    const seconds = first && last ? (last.atMs - first.atMs) / 1000 : 0;
    return {
      ok: this.ok,
      failed: this.failed,
      gap: Math.max(this.gapMs, silenceMs) / 1000,
      silence: silenceMs / 1000,
      answers: Object.fromEntries(this.answers),
      rates: first && last && seconds > 0 ? rates(first.text, last.text, seconds) : {},
      seconds,
    };
  }
}

function rates(first: string, last: string, seconds: number): Record<string, number> {
  const [a, b] = [first, last].map((text) => {
    try {
      return JSON.parse(text) as Record<string, unknown>;
    } catch {
      return {}; // not JSON, so there are no counters
    }
  }) as [Record<string, unknown>, Record<string, unknown>];
  const counters = Object.entries(b ?? {}).filter(
    ([name, value]) => typeof value === "number" && typeof a?.[name] === "number",
  );
  return Object.fromEntries(
    counters.map(([name, value]) => [name, ((value as number) - (a[name] as number)) / seconds]),
  );
}

/** Patches a ConfigMap to force an etcd write. */
function writer({ api, clock, namespace }: ProbeDeps): () => Promise<string> {
  let count = 0;
  const write = async (signal: AbortSignal) => {
    const data = { count: String(++count) };
    try {
      await api.patch(
        ConfigMaps,
        COUNTER,
        { type: "merge", body: { data } },
        { namespace, signal },
      );
    } catch (error) {
      if (!isNotFound(error)) throw error;
      await api.create(ConfigMaps, { metadata: { name: COUNTER, namespace }, data }, { signal });
    }
    return "";
  };
  return () => withTimeout(clock, TIMEOUT_MS, write);
}

/** Sends an HTTP GET to a Service. */
function reader(
  { service, path }: NonNullable<Probe["http"]>,
  { control, namespace, values, httpGet }: ProbeDeps,
): () => Promise<string> {
  const name = service.startsWith("$") ? String(values[service.slice(1)]) : service;
  let url: string | undefined;
  return async () => {
    url ??= new URL(path, await control.serviceUrl(namespace, name)).href;
    return httpGet(url);
  };
}
