import type { Install, Layout } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import { CommandError, run } from "@flotilla/process/command.ts";
import type { Explanation } from "@flotilla/recording";
import { cliWrapper, hostEnvironment } from "./cli-wrapper.ts";
import { formatKind } from "./format-kind.ts";
import type { RouteHandler } from "./http/handler.ts";

/**
 * Explains an object or diagnoses the cluster. It starts `flotilla why` as a separate process,
 * because that command lists the cluster's objects. In this process, they could exhaust the heap,
 * or stall the load balancer.
 */
export function whyRoutes({
  layout,
  install,
}: {
  layout: Layout;
  install: Install;
}): Record<"GET why", RouteHandler> {
  return {
    "GET why": async (query): Promise<Explanation[]> => {
      const [type, name, namespace] = ["type", "name", "namespace"].map(
        (field) => query.get(field) ?? "",
      ) as [string, string, string];
      const object = type && name ? [formatKind(type), name] : [];

      const args = [
        "why",
        "-o",
        "json",
        ...(namespace ? ["--namespace", namespace] : []),
        "--",
        ...object,
      ];

      try {
        return JSON.parse(
          await run([cliWrapper(layout, install), ...args], {
            env: hostEnvironment(layout, install),
          }),
        );
      } catch (error) {
        throw error instanceof CommandError
          ? new UsageError(error.printed || error.message)
          : error;
      }
    },
  };
}
