import { Services } from "@flotilla/api";
import { type Clock, joinHostPort } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ServicePort } from "../config/index.ts";
import { endpointsOf } from "./endpoints.ts";

/** Longest time for which addresses are used. A Service that was created again has another one. */
const FRESH_MS = 1000;

/** Finds the addresses at which a port of a Service answers inside of the cluster: its cluster IP, or its endpoints if it is headless. */
export class InsideTargets {
  private readonly service: ServicePort;
  private readonly client: () => ApiClient;
  private readonly clock: Clock;
  private known: readonly string[] = [];
  private asked_ms = Number.NEGATIVE_INFINITY;

  constructor(service: ServicePort, client: () => ApiClient, clock: Clock) {
    this.service = service;
    this.client = client;
    this.clock = clock;
  }

  /** If the API doesn't answer, these are the last known addresses. */
  async list(): Promise<readonly string[]> {
    if (this.clock.monotonic() - this.asked_ms < FRESH_MS) return this.known;
    this.known = await this.ask().catch(() => this.known);
    this.asked_ms = this.clock.monotonic();
    return this.known;
  }

  private async ask(): Promise<string[]> {
    const { namespace, name, port } = this.service;
    const { spec } = await this.client().get(Services, name, { namespace });
    if (spec?.clusterIP && spec.clusterIP !== "None") return [joinHostPort(spec.clusterIP, port)];
    const portName = spec?.ports?.find((each) => each.port === port)?.name ?? "";
    return endpointsOf(this.client(), { namespace, name, port: portName });
  }
}
