import { request as httpsRequest } from "node:https";
import {
  type ComponentStatus,
  jsonText,
  type KubeObject,
  parseFieldSelector,
  parseLabelSelector,
} from "@flotilla/api";
import { type Clock, toGoMessage } from "@flotilla/base";
import { Channel, hotPathDial } from "@flotilla/rpc";
import { KVService, RangeRequest } from "@flotilla/rpc/etcd";
import type { Operation } from "../registry/dispatch.ts";
import { notFound } from "../request/errors.ts";
import { Entry } from "../storage/entry.ts";
import type { EtcdConfig } from "../storage/etcd/client.ts";
import { ETCD_PREFIX } from "../storage/keys.ts";

/** The result of a health check: the component's message if it is healthy, otherwise the error. */
export type Health = { message: string } | { error: string };

/** Requests a component's health endpoint. It never rejects. */
export type Healthz = (url: string) => Promise<Health>;

export interface Component {
  readonly name: string;
  probe(): Promise<Health>;
}

const MAX_PROBE_MS = 20_000;
/** Responses are truncated to this length. */
const MAX_BODY_CHARS = 1024;

/**
 * Returns the components that upstream checks, at the addresses that it uses: the scheduler and the
 * controller manager on this host, and all etcd members.
 */
export function controlPlane(
  clock: Clock,
  etcd: EtcdConfig,
  healthz: Healthz = httpsHealthz,
): Component[] {
  return [
    { name: "controller-manager", probe: () => healthz("https://127.0.0.1:10257/healthz") },
    { name: "scheduler", probe: () => healthz("https://127.0.0.1:10259/healthz") },
    ...etcd.servers.map((address, index) => ({
      name: `etcd-${index}`,
      probe: () => probeMember(clock, address, etcd),
    })),
  ];
}

/**
 * Probes a component's health over HTTPS. As upstream, the component's certificate isn't verified,
 * since no secrets are sent.
 */
function httpsHealthz(url: string): Promise<Health> {
  return new Promise((resolve) => {
    const request = httpsRequest(
      url,
      { rejectUnauthorized: false, timeout: MAX_PROBE_MS },
      (response) => {
        let body = "";
        response.setEncoding("utf8");
        response.on("data", (text: string) => {
          body = (body + text).slice(0, MAX_BODY_CHARS);
        });

        response.on("end", () => {
          const { statusCode = 0 } = response;
          const healthy = statusCode >= 200 && statusCode < 400;
          resolve(
            healthy
              ? { message: body }
              : { error: `HTTP probe failed with statuscode: ${response.statusCode}` },
          );
        });
        response.on("error", (error) => resolve({ error: error.message }));
      },
    );

    request.on("timeout", () => request.destroy(new Error("context deadline exceeded")));
    request.on("error", (error) =>
      resolve({ error: `Get ${JSON.stringify(url)}: ${toGoMessage(error.message)}` }),
    );
    request.end();
  });
}

/**
 * Reads a key from an etcd member, since a member that accepts connections may still be unable to
 * serve requests.
 */
async function probeMember(
  clock: Clock,
  address: string,
  { tls, dial }: EtcdConfig,
): Promise<Health> {
  const channel = new Channel(address.includes("://") ? address : `http://${address}`, {
    clock,
    tls,
    dial: dial ?? hotPathDial,
  });
  try {
    await channel.call(
      KVService.range,
      RangeRequest.create({ key: Buffer.from(`${ETCD_PREFIX}health`) }),
      { timeoutMs: MAX_PROBE_MS },
    );
    return { message: "ok" };
  } catch (error) {
    return { error: (error as Error).message };
  } finally {
    channel.close();
  }
}

async function probeComponent({ name, probe }: Component): Promise<ComponentStatus> {
  const health = await probe();
  const condition =
    "message" in health
      ? { status: "True", message: health.message }
      : { status: "False", error: health.error };
  return {
    kind: "ComponentStatus",
    apiVersion: "v1",
    metadata: { name },
    conditions: [{ type: "Healthy", ...condition }],
  };
}

/** Returns the operations get and list of componentstatuses. */
export function componentStatusOperations(components: readonly Component[]): [string, Operation][] {
  const list: Operation = async (_ctx, call, definition) => {
    const labels = parseLabelSelector(call.query.get("labelSelector") ?? "");
    const fields = parseFieldSelector(definition, call.query.get("fieldSelector") ?? "");
    const statuses = await Promise.all(components.map(probeComponent));
    const entries = statuses
      .filter(
        (object) => labels.matches(object.metadata.labels) && fields.matches(object as KubeObject),
      )
      .map((object) => new Entry("", 0, Buffer.from(jsonText(object)), "0", object as KubeObject));
    return { type: "list", definition, entries, metadata: { resourceVersion: "" } };
  };
  const get: Operation = async (_ctx, call, definition) => {
    const component = components.find(({ name }) => name === call.info.name);
    if (!component) throw notFound(definition, call.info.name);
    return { type: "object", code: 200, definition, object: await probeComponent(component) };
  };
  return [
    ["/componentstatuses:list", list],
    ["/componentstatuses:get", get],
  ];
}
