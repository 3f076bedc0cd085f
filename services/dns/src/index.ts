export * from "./app.ts";
export { createMetrics } from "./metrics.ts";
export { listen } from "./server.ts";
export { createExchange } from "./upstream.ts";
