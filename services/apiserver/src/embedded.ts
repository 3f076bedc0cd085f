// The API server without its listeners, for embedding in another process with its own transport.
export { createCore } from "./core.ts";
export { grpcApi } from "./grpc/server.ts";
export { HttpHandler } from "./http/handler.ts";
export { RequestMetrics } from "./http/metrics.ts";
export type { Call } from "./request/call.ts";
export type { Reply } from "./request/reply.ts";
export type { Healthz } from "./special/component-status.ts";
export type { RemoteCommand } from "./streams/command.ts";
export { type Forward, forwardedHeaders } from "./streams/forward.ts";
export {
  type FindNode,
  KubeletClient,
  type KubeletConfig,
  type KubeletRequest,
} from "./streams/kubelet-client.ts";
