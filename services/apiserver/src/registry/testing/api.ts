import {
  type Convert,
  type CustomResourceDefinition,
  customDefinitions,
  isApiError,
  type KubeObject,
  type Status,
} from "@flotilla/api";
import type { Call } from "../../request/call.ts";
import type { EventType, Reply, StoredObject, WatchSink } from "../../request/reply.ts";
import { parseRequestInfo } from "../../request/request-info.ts";
import { dispatch, type SpecialOperations } from "../dispatch.ts";
import { serverFixture } from "./fixture.ts";

/** A server's registry without network, authentication and authorization. */
export function apiFixture(special: SpecialOperations = new Map()) {
  const fixture = serverFixture();
  const { ctx } = fixture;

  const send = (
    method: string,
    uri: string,
    body?: object,
    contentType = "application/json",
  ): Promise<Reply> => {
    const { pathname, searchParams } = new URL(uri, "http://server");
    const bytes = body ? Buffer.from(JSON.stringify(body)) : Buffer.alloc(0);
    const call = {
      info: parseRequestInfo(method, pathname, searchParams),
      query: searchParams,
      contentType,
      userAgent: "test/1",
      user: { name: "jane", groups: [] },
      warnings: [],
      annotations: {},
      body: async () => bytes,
    };
    return dispatch(ctx, special, call as unknown as Call);
  };

  /** Sends a request. Returns the object or the list's items, or the error's reason and message. */
  const request = async (
    method: string,
    uri: string,
    body?: object,
    contentType?: string,
  ): Promise<any> => {
    try {
      const reply = await send(method, uri, body, contentType);
      if (reply.type === "list") return reply.entries.map(({ object }) => object);
      return reply.type === "object" ? reply.object : reply;
    } catch (error) {
      if (!isApiError(error)) throw error;
      return `${error.status.reason ?? error.status.code}: ${error.message}`;
    }
  };

  /**
   * Opens a watch. `seen` gets a line for each event. A `slow` client's send buffer overflows from
   * the start.
   */
  const watch = async (
    uri: string,
    show: (object: KubeObject) => unknown = ({ metadata }) => metadata.name,
    slow = false,
  ) => {
    const reply = await send("GET", uri);
    if (reply.type !== "watch") throw new Error("no watch");
    const seen: string[] = [];
    const sink = new MemorySink(seen, show, slow);
    const stop = reply.source.start(sink);
    return { seen, sink, stop };
  };

  return { ...fixture, send, request, watch };
}

class MemorySink implements WatchSink {
  private readonly seen: string[];
  private readonly show: (object: KubeObject) => unknown;
  readonly overflowing: boolean;
  ended = false;

  constructor(seen: string[], show: (object: KubeObject) => unknown, overflowing: boolean) {
    this.seen = seen;
    this.show = show;
    this.overflowing = overflowing;
  }

  event(type: EventType, { object }: StoredObject): void {
    this.seen.push(`${type} ${this.show(object)}`);
  }

  bookmark(revision: number): void {
    this.seen.push(`BOOKMARK ${revision}`);
  }

  error({ message }: Status): void {
    this.seen.push(`ERROR ${message}`);
  }

  flush(): void {}

  end(): void {
    this.ended = true;
  }
}

/**
 * A conversion webhook that blocks until `respond` is called, so that tests can change objects
 * during a conversion.
 */
export class ConversionWebhook {
  /** Whether requests complete without blocking. */
  open = true;
  /** How many objects each request had. */
  readonly sizes: number[] = [];
  private readonly waiting: (() => void)[] = [];

  /**
   * Converts test objects to another version. In v1 a host has the fields host and port. In v2 it
   * has an address.
   */
  async convert(objects: readonly KubeObject[], version: string): Promise<readonly KubeObject[]> {
    this.sizes.push(objects.length);
    if (!this.open) await new Promise<void>((resolve) => this.waiting.push(resolve));
    return objects.map((object) => {
      const apiVersion = `example.com/${version}`;
      const { address, host, port } = object["spec"] as {
        address?: string;
        host?: string;
        port?: number;
      };
      if (object.apiVersion === apiVersion) return object;
      const [name, number] = (address ?? "").split(":");
      return {
        ...object,
        apiVersion,
        spec:
          version === "v2" ? { address: `${host}:${port}` } : { host: name, port: Number(number) },
      };
    });
  }

  /** Unblocks the pending requests. */
  respond(): void {
    for (const resolve of this.waiting.splice(0)) resolve();
  }
}

/** Serves the kind Host, whose objects are stored as v1. The webhook converts them into v2. */
export function serveHosts({
  ctx,
}: Pick<ReturnType<typeof serverFixture>, "ctx">): ConversionWebhook {
  const webhook = new ConversionWebhook();
  const version = (name: string, storage: boolean, properties: object) => ({
    name,
    storage,
    served: true,
    schema: {
      openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } },
    },
  });

  const text = { type: "string" };
  const crd = {
    metadata: { name: "hosts.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "hosts", singular: "host", kind: "Host", listKind: "HostList" },
      conversion: { strategy: "Webhook" },
      versions: [
        version("v1", true, { host: text, port: { type: "integer" } }),
        version("v2", false, { address: text }),
      ],
    },
  };

  const deps = {
    rules: () => undefined,
    converter: (): Convert => (objects, version) => webhook.convert(objects, version),
  };
  for (const definition of customDefinitions(crd as unknown as CustomResourceDefinition, deps)) {
    ctx.definitions.add(definition);
  }
  return webhook;
}

export const host = (name: string, port = 80) => ({
  apiVersion: "example.com/v1",
  kind: "Host",
  metadata: { name, namespace: "ns" },
  spec: { host: name, port },
});
