export { createChaosController } from "./app.ts";
