export { type ChaosConfig, type ChaosDeps, createChaos, createChaosController } from "./app.ts";
