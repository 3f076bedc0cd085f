import { explainTarget, toJson } from "@flotilla/cluster-client/why/index.ts";
import { formatKind } from "@flotilla/dashboard-server/core.ts";
import type { RouteHandler } from "@flotilla/dashboard-server/http/handler.ts";
import { createSession, explainDeps } from "./control/session.ts";
import type { Playground } from "./playground.ts";

/** Explains an object, or what is wrong in the whole cluster, as `flotilla why` does. */
export const whyHandler =
  (playground: Playground): RouteHandler =>
  async (query) => {
    const [type, name, namespace] = ["type", "name", "namespace"].map(
      (field) => query.get(field) ?? "",
    ) as [string, string, string];
    const named = type && name ? { kind: formatKind(type), name } : undefined;
    const { found } = await explainTarget(
      explainDeps(playground),
      createSession(playground),
      named,
      namespace || undefined,
    );
    return found.map(toJson);
  };
