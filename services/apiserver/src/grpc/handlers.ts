import type { Handlers, UnaryCall } from "@flotilla/rpc";
import {
  type ApiService,
  type DeleteCollectionRequest,
  type DeleteRequest,
  type GetRequest,
  ListReply,
  type ListRequest,
  ObjectReply,
  type PatchRequest,
  type WatchRequest,
  type WriteRequest,
} from "@flotilla/rpc/api";
import type { RequestMetrics } from "../http/metrics.ts";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import { type CallDeps, createGrpcCall, type RestEquivalent } from "./call.ts";
import { writeWatch } from "./watch-writer.ts";

type Handler = (call: Call) => Promise<Reply>;

const JSON_TYPE = "application/json";

export function createHandlers(
  deps: CallDeps,
  metrics: RequestMetrics,
  handler: Handler,
  fail: (error: unknown) => Error,
): Handlers<typeof ApiService> {
  const unary = <Q extends { ref: GetRequest["ref"] }, R>(
    toRest: (request: Q) => RestEquivalent,
    toResponse: (reply: Reply, call: Call) => R,
  ) => {
    return (request: Q, grpc: UnaryCall): Promise<R> => {
      const { call, ended } = createGrpcCall(deps, grpc, request.ref, toRest(request));
      grpc.onClose(ended);
      const done = metrics.begin(call.info, call);

      return handler(call).then(
        (reply) => {
          done(reply.type === "object" ? reply.code : 200);
          return toResponse(reply, call);
        },
        (error) => {
          done((error as { code?: number }).code ?? 500);
          throw fail(error);
        },
      );
    };
  };

  return {
    get: unary(
      (q: GetRequest) => ({ verb: "get", query: { resourceVersion: q.resourceVersion } }),
      objectReply,
    ),
    list: unary((q: ListRequest) => ({ verb: "list", query: listQuery(q) }), listReply),
    create: unary((q: WriteRequest) => write("create", q), objectReply),
    update: unary((q: WriteRequest) => write("update", q), objectReply),
    patch: unary(
      (q: PatchRequest) => ({
        verb: "patch",
        query: { fieldManager: q.fieldManager, force: q.force || undefined, dryRun: q.dryRun },
        body: q.patch,
        contentType: q.contentType,
      }),
      objectReply,
    ),
    delete: unary(
      (q: DeleteRequest) => ({
        verb: "delete",
        query: {},
        body: q.options,
        contentType: JSON_TYPE,
      }),
      objectReply,
    ),
    deleteCollection: unary(
      (q: DeleteCollectionRequest) => ({
        verb: "deletecollection",
        query: { labelSelector: q.labelSelector, fieldSelector: q.fieldSelector },
        body: q.options,
        contentType: JSON_TYPE,
      }),
      objectReply,
    ),
    watch: (request, replies) => {
      const { call, ended } = createGrpcCall(deps, replies.call, request.ref, {
        verb: "watch",
        query: watchQuery(request),
      });
      replies.call.onClose = ended;
      const done = metrics.begin(call.info, call);

      return handler(call).then(
        (reply) => {
          if (reply.type === "watch") {
            writeWatch(replies, reply.definition, reply.source, call.signal, () => done(200));
          }
        },
        (error) => {
          done((error as { code?: number }).code ?? 500);
          throw fail(error);
        },
      );
    },
  };
}

const write = (verb: string, q: WriteRequest): RestEquivalent => ({
  verb,
  query: { fieldManager: q.fieldManager, dryRun: q.dryRun, fieldValidation: q.fieldValidation },
  body: q.object,
  contentType: JSON_TYPE,
});

const listQuery = (q: ListRequest): RestEquivalent["query"] => ({
  labelSelector: q.labelSelector,
  fieldSelector: q.fieldSelector,
  resourceVersion: q.resourceVersion,
  resourceVersionMatch: q.resourceVersionMatch,
  limit: q.limit || undefined,
  continue: q.continue,
});

const watchQuery = (q: WatchRequest): RestEquivalent["query"] => ({
  labelSelector: q.labelSelector,
  fieldSelector: q.fieldSelector,
  resourceVersion: q.resourceVersion,
  allowWatchBookmarks: q.allowBookmarks || undefined,
  timeoutSeconds: q.timeoutSeconds || undefined,
  ...(q.sendInitialEvents ? { sendInitialEvents: true, resourceVersionMatch: "NotOlderThan" } : {}),
});

function objectReply(reply: Reply, call: Call): ObjectReply {
  if (reply.type !== "object") return ObjectReply.create({ warnings: call.warnings });
  return {
    object: reply.entry?.json ?? Buffer.from(JSON.stringify(reply.object)),
    warnings: call.warnings,
  };
}

function listReply(reply: Reply): ListReply {
  if (reply.type !== "list") return ListReply.create({});
  const { resourceVersion, remainingItemCount } = reply.metadata;
  return {
    resourceVersion,
    continue: reply.metadata.continue ?? "",
    remainingItemCount: remainingItemCount ?? 0,
    items: reply.entries.map((entry) => entry.json),
  };
}
