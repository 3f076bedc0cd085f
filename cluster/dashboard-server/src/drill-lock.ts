// While a drill runs, the dashboard shows the cluster's current state, as kubectl would, but not
// how it got there. The recording goes on, so that the debrief can replay it.
import { UsageError } from "@flotilla/control/errors.ts";
import type { Frame } from "@flotilla/recording";
import type { RouteHandler } from "./http/handler.ts";
import { redact } from "./http/redact.ts";

/** The routes that can give a drill's cause away. */
const LOCKED_ROUTES = new Set(["GET history", "GET trace", "GET file", "GET why", "POST scenario"]);
/** The routes that can give a drill's cause away only if they are asked about a past time. */
const LOCKED_IN_THE_PAST = new Set(["GET table", "GET object"]);

/**
 * Returns the same routes, of which those that explain the cluster or read its past throw a
 * UsageError while `isLocked`.
 */
export function lockRoutes(
  routes: Record<string, RouteHandler>,
  isLocked: () => boolean,
): Record<string, RouteHandler> {
  const guard =
    (route: string, handler: RouteHandler): RouteHandler =>
    async (query, body, rest) => {
      const isRevealing =
        LOCKED_ROUTES.has(route) || (LOCKED_IN_THE_PAST.has(route) && query.has("at"));
      if (isRevealing && isLocked()) {
        throw new UsageError(
          "this is locked during a drill; to unlock it, run: flotilla drill give-up",
        );
      }
      const found = await handler(query, body, rest);
      return route === "GET table" && isLocked() ? redact(found as Frame) : found;
    };
  return Object.fromEntries(
    Object.entries(routes).map(([route, handler]) => [route, guard(route, handler)]),
  );
}
