import type { BaseDeps, Component } from "@flotilla/process/main.ts";
import type { TracedService, TracingSettings } from "./settings.ts";

/**
 * Starts a component with a Tracer among its dependencies, and sends its last spans after it has
 * stopped. Without `settings`, this only calls `start`, and the SDK isn't loaded.
 */
export async function startTraced<Deps extends BaseDeps>(
  deps: Deps,
  service: TracedService,
  settings: TracingSettings | undefined,
  start: (deps: Deps) => Promise<Component>,
): Promise<Component> {
  if (!settings) return start(deps);
  const { createTracer } = await import("./sdk.ts");
  const tracer = createTracer(deps, service, settings);
  deps.log.info("tracing is on", { ...settings });
  const component = await start({ ...deps, tracer });
  return {
    ...component,
    async stop() {
      await component.stop();
      await tracer.shutdown();
    },
  };
}
