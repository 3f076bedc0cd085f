export { type ChaosConfig, type ChaosDeps, createChaos, createChaosController } from "./assemble.ts";
