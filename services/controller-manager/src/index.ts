// For running the controller manager in-process, as tests do. `main.ts` is the binary's entry
// point.
export { createControllerManager } from "./app.ts";
export { defaultConfig } from "./config.ts";
export { CONTROLLERS } from "./controllers.ts";
export { TRACKING_FINALIZER } from "./job/pods.ts";
