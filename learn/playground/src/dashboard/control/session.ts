import { Control } from "@flotilla/cli/control.ts";
import type { CommandSession } from "@flotilla/cli/portable-commands.ts";
import type { ExplainDeps } from "@flotilla/cli/why/index.ts";
import { namespaceOf } from "../../terminal/kubeconfig.ts";
import type { Site } from "../site.ts";
import { controlOf } from "./connect.ts";

/** The session that `flotilla` commands run with. */
export const sessionOf = (site: Site, output: "text" | "json" = "text"): CommandSession => ({
  settings: { name: "flotilla", output, stateDir: "" },
  control: new Control(controlOf(site)),
  resolveNamespace: async (given) => given ?? (namespaceOf(site.home) || "default"),
});

/** The dependencies of `flotilla why`. */
export const lookPorts = (site: Site): ExplainDeps => ({
  clock: site.clock,
  api: site.apiClient(),
  rest: { http: site.http, userAgent: "flotilla", tokens: { current: () => site.token, invalidate() {} } },
});
