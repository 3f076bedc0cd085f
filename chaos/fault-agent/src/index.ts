export { createAgent } from "./assemble.ts";
