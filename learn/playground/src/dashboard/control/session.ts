import type { CommandSession } from "@flotilla/cluster-client/command-context.ts";
import { Control } from "@flotilla/cluster-client/control.ts";
import type { ExplainDeps } from "@flotilla/cluster-client/why/index.ts";
import { getNamespace } from "../../terminal/kubeconfig.ts";
import type { Playground } from "../playground.ts";
import { connectControl } from "./connect.ts";

/** Returns the session that `flotilla` commands run with. */
export const createSession = (
  playground: Playground,
  output: "text" | "json" = "text",
): CommandSession => ({
  settings: { name: "flotilla", output, stateDir: "" },
  control: new Control(connectControl(playground)),
  resolveNamespace: async (namespace) => namespace ?? (getNamespace(playground.home) || "default"),
});

/** Returns the dependencies of `flotilla why`. */
export const explainDeps = (playground: Playground): ExplainDeps => ({
  clock: playground.clock,
  api: playground.apiClient(),
  rest: {
    http: playground.http,
    userAgent: "flotilla",
    tokens: { current: () => playground.token, invalidate() {} },
  },
});
