// Compares Flotilla's control plane with upstream's in large clusters. Upstream's binaries and etcd
// must be on the PATH.
//   npm run bench -- scale [--runs 3] [--only ours|upstream] [SCENARIO...]
// The scenarios "plain" and "hollow" run a whole cluster, once and only on Flotilla. --nodes and
// --control-planes set the size of "hollow".
import { parseArgs } from "node:util";
import { realEtcdVersion } from "../../../services/etcd/src/testing/processes.ts";
import { type Implementation, NO_UPSTREAM, UPSTREAM } from "../../support/controllers.ts";
import { upstreamVersion } from "./api-server.ts";
import { medians, round } from "./measure.ts";
import { ControlPlane, type PerComponent } from "./scale/control-plane.ts";
import { DEPLOYMENT_NODES, runDeployments } from "./scale/deployments.ts";
import { runHollow, runPlain } from "./scale/hollow.ts";
import { runScheduling, SCHEDULING_NODES, SCHEDULING_SERVER_FLAGS } from "./scale/scheduling.ts";

/** A run that takes longer has lost a component. */
const RUN_TIMEOUT_MS = 15 * 60_000;

interface Result {
  podsPerSecond: number;
  memoryMb: PerComponent;
}

interface Scenario {
  nodes: number;
  serverFlags?: readonly string[];
  run(plane: ControlPlane): Promise<Result>;
}

const SCENARIOS: Record<string, Scenario> = {
  deployments: { nodes: DEPLOYMENT_NODES, run: (plane) => runDeployments(plane, false) },
  spread: { nodes: DEPLOYMENT_NODES, run: (plane) => runDeployments(plane, true) },
  scheduler: { nodes: SCHEDULING_NODES, serverFlags: SCHEDULING_SERVER_FLAGS, run: runScheduling },
};

const NAMES = [...Object.keys(SCENARIOS), "plain", "hollow"];

const OPTIONS = {
  runs: { type: "string", default: "3" },
  only: { type: "string" },
  nodes: { type: "string" },
  "control-planes": { type: "string" },
} as const;

export default async function bench(args: string[]): Promise<Record<string, unknown>> {
  const { values, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true });
  const names = positionals.length > 0 ? positionals : NAMES;
  const unknown = names.find((name) => !NAMES.includes(name));
  if (unknown) {
    throw new Error(`unknown scenario "${unknown}"; the scenarios are ${NAMES.join(", ")}`);
  }
  if ((values.nodes ?? values["control-planes"]) !== undefined && !names.includes("hollow")) {
    throw new Error('--nodes and --control-planes only apply to the scenario "hollow"');
  }

  const versions = { kubernetes: upstreamVersion(), etcd: realEtcdVersion() };
  const hasUpstream = Boolean(
    versions.kubernetes && versions.etcd && UPSTREAM.manager && UPSTREAM.scheduler,
  );
  if (!hasUpstream && names.some((name) => name in SCENARIOS)) console.error(NO_UPSTREAM);
  const available: Implementation[] = hasUpstream ? ["ours", "upstream"] : ["ours"];
  const sides = available.filter((side) => side === (values.only ?? side));
  if (sides.length === 0) {
    throw new Error(`--only must be ${available.join(" or ")}, not "${values.only}"`);
  }

  const runs = Number(values.runs);
  if (!Number.isInteger(runs) || runs < 1) {
    throw new Error(`--runs must be a positive integer, not "${values.runs}"`);
  }

  const results: Record<string, unknown> = { runs, upstream: versions };
  for (const name of names) {
    if (name === "plain") {
      results[name] = await runPlain();
    } else if (name === "hollow") {
      results[name] = await runHollow(
        Number(values.nodes ?? 5000),
        Number(values["control-planes"] ?? 1),
      );
    } else {
      results[name] = await compare(name, sides, runs);
    }
  }
  return results;
}

/** Runs the sides in turn, and returns their medians and how ours relate to upstream's. */
async function compare(name: string, sides: readonly Implementation[], runs: number) {
  const results: Record<Implementation, Result[]> = { ours: [], upstream: [] };
  for (let i = 0; i < runs; i++) {
    for (const side of sides) {
      const result = await runOnce(SCENARIOS[name]!, side);
      console.error(`${name}, ${side}: ${JSON.stringify(result)}`);
      results[side].push(result);
    }
  }
  const [ours, upstream] = [medians(results.ours), medians(results.upstream)];
  if (sides.length === 1) return { ours, upstream };
  const ratios = {
    rate: round(ours.podsPerSecond / upstream.podsPerSecond),
    memory: round(ours.memoryMb["total"]! / upstream.memoryMb["total"]!),
  };
  return { ours, upstream, ratios };
}

async function runOnce(
  { nodes, serverFlags = [], run }: Scenario,
  side: Implementation,
): Promise<Result> {
  const plane = await ControlPlane.start(side, nodes, serverFlags);
  const timeout = Promise.withResolvers<never>();
  const timer = setTimeout(
    () => timeout.reject(new Error(`${side} didn't finish in ${RUN_TIMEOUT_MS / 60_000} minutes`)),
    RUN_TIMEOUT_MS,
  );
  try {
    return await Promise.race([run(plane), timeout.promise]);
  } finally {
    clearTimeout(timer);
    await plane.stop();
  }
}
