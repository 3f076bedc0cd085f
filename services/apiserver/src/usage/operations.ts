import {
  jsonText,
  type KubeObject,
  type Node,
  type Pod,
  type ResourceDefinition,
  type Stored,
} from "@flotilla/api";
import { isHollow } from "@flotilla/api/hollow.ts";
import type { ServerContext } from "../registry/context.ts";
import type { Operation } from "../registry/dispatch.ts";
import { createFilter, type Filter } from "../registry/reads/filter.ts";
import type { Call } from "../request/call.ts";
import { notFound } from "../request/errors.ts";
import { Entry } from "../storage/entry.ts";
import { getCache } from "../storage/keys.ts";
import type { UsageCollector } from "./collector.ts";
import { measureNodes, measurePods } from "./measure.ts";

/** Returns measurements for the nodes or pods that match the filter. */
type Measure = (ctx: ServerContext, filter: Filter) => Promise<KubeObject[]>;

/**
 * Returns the get and list operations for nodes and pods in metrics.k8s.io, which `kubectl top` and
 * autoscalers use.
 */
export function usageOperations(collector: UsageCollector): [string, Operation][] {
  const nodes: Measure = (ctx, filter) =>
    measureNodes(
      collector,
      (objects(ctx, "nodes", filter) as Stored<Node>[]).filter((node) => !isHollow(node)),
    );

  const pods: Measure = (ctx, filter) => {
    const hollow = hollowNodeNames(ctx);
    return measurePods(
      collector,
      (objects(ctx, "pods", filter) as Pod[]).filter(({ spec }) => !hollow.has(spec?.nodeName)),
    );
  };

  return [
    ["metrics.k8s.io/nodes:list", list(nodes, "nodes")],
    ["metrics.k8s.io/nodes:get", get(nodes, "nodes")],
    ["metrics.k8s.io/pods:list", list(pods, "pods")],
    ["metrics.k8s.io/pods:get", get(pods, "pods")],
  ];
}

const getCoreDefinition = (ctx: ServerContext, resource: string): ResourceDefinition =>
  ctx.definitions.get("", "v1", resource);

/**
 * Returns the names of hollow nodes. They use no resources, and scraping thousands of them would
 * only produce errors.
 */
function hollowNodeNames(ctx: ServerContext): Set<string | undefined> {
  const nodes = objects(
    ctx,
    "nodes",
    createFilter(getCoreDefinition(ctx, "nodes"), "", "", new URLSearchParams()),
  );
  return new Set(nodes.filter(isHollow).map(({ metadata }) => metadata.name));
}

function objects(ctx: ServerContext, resource: string, filter: Filter): KubeObject[] {
  const found = getCache(ctx, getCoreDefinition(ctx, resource)).scan(filter.prefix);
  return [...found].filter((entry) => filter.matches(entry)).map(({ object }) => object);
}

/**
 * Returns the filter for a request for metrics. Its selectors apply to the labels and fields of the
 * node or pod itself.
 */
const filterOfCore = (ctx: ServerContext, call: Call, resource: string): Filter =>
  createFilter(getCoreDefinition(ctx, resource), call.info.namespace, call.info.name, call.query);

function list(measure: Measure, resource: string): Operation {
  return async (ctx, call, definition) => {
    const measured = await measure(ctx, filterOfCore(ctx, call, resource));
    const entries = measured.map(
      (object) => new Entry("", 0, Buffer.from(jsonText(object)), "0", object),
    );
    return { type: "list", definition, entries, metadata: { resourceVersion: "" } };
  };
}

function get(measure: Measure, resource: string): Operation {
  return async (ctx, call, definition) => {
    const [object] = await measure(ctx, filterOfCore(ctx, call, resource));
    if (object) return { type: "object", code: 200, definition, object };
    // As in metrics-server, an object without measurements gives the same error as one that doesn't
    // exist.
    throw notFound(
      definition,
      call.info.namespace === "" ? call.info.name : `${call.info.namespace}/${call.info.name}`,
    );
  };
}
