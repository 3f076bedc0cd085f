import {
  apiServerOver,
  commandFormatter,
  commandRoutes,
  editorRoutes,
  recordingRoutes,
} from "@flotilla/dashboard-server/core.ts";
import { NotFoundError, type RouteHandler } from "@flotilla/dashboard-server/http/handler.ts";
import type { LogLine } from "@flotilla/recording";
import { needsRealCluster } from "../nodes/actions.ts";
import { getLogName } from "../nodes/component.ts";
import { podLines } from "../nodes/pod-log.ts";
import { findTarget } from "../nodes/targets.ts";
import { makeScenario } from "../scenario/make.ts";
import { pack } from "../scenario/packed.ts";
import { writeScenario } from "../scenario/scenario.ts";
import { controlBackend } from "./control/backend.ts";
import { loadPage } from "./control/web-access.ts";
import type { Playground } from "./playground.ts";
import { savePlayground } from "./save.ts";
import { whyHandler } from "./why.ts";

/**
 * Returns the handlers of the dashboard's requests. Most are shared with flotillad.
 * @param speed returns the simulation speed
 */
export function routeHandlers(
  playground: Playground,
  speed: () => number,
): Record<string, RouteHandler> {
  const { clock, cluster, faults, observation, spec } = playground;
  const { live, recording } = observation;

  const getNode = (text: string) => {
    const target = findTarget(cluster, live, text);
    const node = target.kind === "node" && cluster.node(target.name);
    if (!node) throw needsRealCluster("Stopping a single component");
    return node;
  };

  const api = apiServerOver(playground.http, playground.token);
  const emptyList = async () => [];
  const noSave = async () => "";
  const unsupported = (what: string) => async () => {
    throw needsRealCluster(what);
  };

  return {
    ...recordingRoutes({ clock, live, recording, save: noSave, cluster: () => spec.name }),
    ...commandRoutes(
      {
        stop: async (target) => getNode(target).powerOff(),
        start: async (target) => getNode(target).powerOn(),
        faults,
        act: controlBackend(playground).act,
      },
      commandFormatter(() => "flotilla"),
    ),
    ...editorRoutes((work) => work(api)),
    "GET logs": async (query) =>
      readLogLines(playground, query)
        .map(({ text }) => text)
        .join("\n"),
    "GET lines": async (query) => readLogLines(playground, query),
    "GET preview": (query) => loadPage(playground, query.get("url") ?? ""),
    "GET why": whyHandler(playground),
    // The dashboard embeds it in an HTML file.
    "GET file": async () => pack(JSON.stringify(await savePlayground(playground, speed())), "gzip"),
    "POST scenario": async (_query, body) => {
      const { question } = body as { question?: string };
      const { failover } = playground.spec;
      return writeScenario({
        ...(await makeScenario(api, live, question)),
        ...(failover !== "default" && { failover }),
      });
    },
    "GET experiments": emptyList,
    "GET experiment": async () => ({ text: "" }),
    "GET reports": emptyList,
    "POST experiment": unsupported("An experiment"),
  };
}

/**
 * Returns the log lines of the component or container that a query names.
 * @throws NotFoundError
 */
function readLogLines({ simulator, cluster }: Playground, query: URLSearchParams): LogLine[] {
  const key = query.get("key") ?? "";
  const [type, node, component] = key.split("/");
  if (node === undefined || component === undefined) {
    throw new NotFoundError(`there is no log for "${key}"`);
  }
  if (type !== "process") {
    const lines = podLines(cluster, node, component, query.get("container") ?? "");
    if (!lines) throw new NotFoundError(`${component} has not written a log yet`);
    return lines.filter(({ at }) => at <= Number(query.get("until") ?? Number.POSITIVE_INFINITY));
  }
  return simulator.listLines(
    getLogName({ node, component }),
    Number(query.get("until") ?? Number.POSITIVE_INFINITY),
  );
}
