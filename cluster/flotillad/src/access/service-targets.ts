import { Services } from "@flotilla/api";
import { type Clock, joinHostPort } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ServicePort } from "../config/index.ts";
import { findEndpoints } from "./endpoints.ts";

/** How long addresses are cached. A recreated Service gets a new cluster IP. */
const CACHE_TTL_MS = 1000;

/**
 * Resolves a Service port to addresses in the cluster: its cluster IP, or its endpoints if it is
 * headless.
 */
export class ServiceTargets {
  private readonly service: ServicePort;
  private readonly client: () => ApiClient;
  private readonly clock: Clock;
  private cached: readonly string[] = [];
  private resolvedMs = Number.NEGATIVE_INFINITY;
  private calls = 0;

  constructor(service: ServicePort, client: () => ApiClient, clock: Clock) {
    this.service = service;
    this.client = client;
    this.clock = clock;
  }

  /**
   * Returns the next address in turn, as round-robin DNS does. If the API is unavailable, it uses
   * the last known addresses.
   */
  async next(): Promise<string | undefined> {
    if (this.clock.monotonic() - this.resolvedMs >= CACHE_TTL_MS) {
      this.cached = await this.resolve().catch(() => this.cached);
      this.resolvedMs = this.clock.monotonic();
    }

    return this.cached[this.calls++ % this.cached.length];
  }

  private async resolve(): Promise<string[]> {
    const { namespace, name, port } = this.service;
    const { spec } = await this.client().get(Services, name, { namespace });
    if (spec?.clusterIP && spec.clusterIP !== "None") return [joinHostPort(spec.clusterIP, port)];
    const portName = spec?.ports?.find((each) => each.port === port)?.name ?? "";
    return findEndpoints(this.client(), { namespace, name, port: portName });
  }
}
