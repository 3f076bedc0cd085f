export { type ChaosConfig, type ChaosPorts, createChaos, createChaosController } from "./assemble.ts";
