/** What `flotilla` and other programs can ask of flotillad: the gRPC service flotilla.control.v1. Start with `service.ts`. */
export { serveCluster } from "./server.ts";
