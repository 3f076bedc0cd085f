// For programs and tests that run the controller manager in their own process. `main.ts` is the program.
export { createControllerManager } from "./assemble.ts";
export { defaultConfig } from "./config.ts";
export { CONTROLLERS } from "./controllers.ts";
export { TRACKING_FINALIZER } from "./job/pods.ts";
