/** flotillad's gRPC service, flotilla.control.v1. Start with `service.ts`. */
export { serveCluster } from "./server.ts";
