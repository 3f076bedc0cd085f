import { LOGGED_OUT } from "@flotilla/chaos-runner";
import { findBackends } from "../model/application.ts";
import { removesDependency } from "../model/scenario.ts";
import { omitBackground } from "./background.ts";
import { defineDiagnosis } from "./diagnosis.ts";
import { findTarget } from "./evidence.ts";

/** Detects sessions that a server no longer knows, although a new login works. */
export const sessionsLost = defineDiagnosis({
  name: "sessions-lost",
  explain(evidence, all) {
    const { scenario, load, workloads, faultEndMs } = evidence;
    // While a store of sessions is away, a server may not recognize anybody.
    const sinceMs = removesDependency(scenario) ? faultEndMs : -Infinity;
    const failures = omitBackground(evidence, all).filter(
      ({ error, startMs }) => error?.startsWith(LOGGED_OUT) && startMs > sinceMs,
    );
    const [first] = failures;
    if (!first) return [];

    const servers = load
      .filter(({ login }) => login)
      .flatMap(({ backend }) => findBackends(workloads, backend));
    const target = findTarget(evidence);
    const isStore = target !== undefined && !servers.includes(target);
    return [
      {
        workload: (target ?? servers[0])?.id,
        failures,
        isObserved: target !== undefined,
        text: `users were ${first.error}, although a new login worked${target ? `, so ${target.id} had lost their sessions` : ""}`,
        advice: isStore
          ? `${target.id} must keep the sessions on a volume or on replicas.`
          : "Keep sessions outside the pods, in a database or in signed cookies, and give all pods the same key for them from a Secret.",
      },
    ];
  },
});
