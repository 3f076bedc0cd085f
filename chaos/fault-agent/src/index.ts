export { createAgent } from "./app.ts";
