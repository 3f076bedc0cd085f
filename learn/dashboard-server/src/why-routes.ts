import type { Install, Layout } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import { CommandError, run } from "@flotilla/process/command.ts";
import type { Explanation } from "@flotilla/recording";
import { hostEnvironment, ownCommand } from "./cli-wrapper.ts";
import type { Answer } from "./http/handler.ts";
import { kindOf } from "./kind-of.ts";

/** Explains an object, or what is wrong in the whole cluster. `flotilla why` does it, so that the page and the command line say the same. */
export function whyAnswers({ layout, install }: { layout: Layout; install: Install }): Record<"GET why", Answer> {
  return {
    "GET why": async (query): Promise<Explanation[]> => {
      const [type, name, namespace] = ["type", "name", "namespace"].map((field) => query.get(field) ?? "") as [string, string, string];
      const object = type && name ? [kindOf(type), name] : [];
      const words = ["why", "-o", "json", ...(namespace ? ["--namespace", namespace] : []), "--", ...object];
      try {
        return JSON.parse(await run([ownCommand(layout, install), ...words], { env: hostEnvironment(layout, install) }));
      } catch (error) {
        throw error instanceof CommandError ? new UsageError(error.printed || error.message) : error;
      }
    },
  };
}
