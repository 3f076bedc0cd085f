// The reverse proxy without its controllers, for benchmarks.
export { Balancer } from "./proxy/balancer.ts";
export { Forwarder } from "./proxy/forwarder.ts";
export { createHandler } from "./proxy/handler.ts";
export { createHttp1 } from "./proxy/http1.ts";
export { createHttp2 } from "./proxy/http2.ts";
export { PortServers } from "./proxy/port-servers.ts";
export { HostTable } from "./routing/hosts.ts";
export type { Route } from "./routing/route.ts";
