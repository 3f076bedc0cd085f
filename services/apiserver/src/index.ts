export { type ApiServer, createApiServer } from "./app.ts";
export type { Config } from "./config.ts";
