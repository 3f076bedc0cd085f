// How the simulated host reaches the cluster's applications.
import { raceTimeout } from "@flotilla/base";
import type { PreviewPage } from "@flotilla/recording";
import { type Program, UsageError } from "@flotilla/shell";
import { ping } from "../../containers/programs/ping.ts";
import { curl, parseTarget, wget } from "../../containers/programs/web-clients.ts";
import { NetworkError, OUTSIDE } from "../../network/pod-network.ts";
import type { Playground } from "../playground.ts";
import { shellContainer } from "./node-shell.ts";

const PAGE_TIMEOUT_MS = 10_000;

const createOutsideNetwork = (playground: Playground) =>
  shellContainer(playground, "laptop", OUTSIDE).api;

/** Returns the network clients of the simulated host. */
export function webPrograms(playground: Playground): Program[] {
  const network = createOutsideNetwork(playground);
  return [curl, wget, ping].map(({ names, run }) => ({
    names,
    run: (process) => run(process, network),
  }));
}

/** Loads a page for the preview window. */
export async function loadPage(playground: Playground, url: string): Promise<PreviewPage> {
  try {
    const { host, port, path } = parseTarget(url);
    const pending = createOutsideNetwork(playground).http(host, port, {
      path,
      headers: { host, "user-agent": "Mozilla/5.0", accept: "*/*" },
    });
    const response = await raceTimeout(playground.clock, PAGE_TIMEOUT_MS, pending);
    if (!response) return { problem: "Connection timed out" };
    return { status: response.status, headers: { ...response.headers }, body: response.body };
  } catch (error) {
    if (error instanceof NetworkError || error instanceof UsageError) {
      return { problem: error.message };
    }
    throw error;
  }
}
