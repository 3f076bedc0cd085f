/**
 * The layer below `Channel` and `startServer`: connections, calls and routers that carry encoded
 * messages. etcd uses it directly, because its hot path has hand-written codecs, and simulations
 * implement its interfaces.
 */
export { type CallEvents, type CallHead, callOnce, callOverHttp2 } from "./client/call.ts";
export { grpcJsDial } from "./client/grpc-js-connection.ts";
export {
  type Connection,
  type ConnectionEvents,
  type OpenStream,
  type StreamHandler,
  UnsentError,
} from "./client/stream.ts";
export { type Headers, HpackDecoder } from "./http2/hpack-decoder.ts";
export { Deframer, FRAME_HEADER_BYTES, frame, sealFrame } from "./message-frames.ts";
export { Writer } from "./protobuf/writer.ts";
export type { CallStatus, CallStream, Session } from "./server/call-stream.ts";
export { type HttpHandlers, Listener } from "./server/listener.ts";
export {
  Router,
  type StreamCall,
  type StreamCallHandler,
  type UnaryCall,
  type UnaryHandler,
} from "./server/router.ts";
export type { CallStats } from "./server/stats.ts";
