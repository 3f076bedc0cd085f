import { type Pod, Pods } from "@flotilla/api";
import { type Clock, errorMessage } from "@flotilla/base";
import type { RequestDeps } from "@flotilla/chaos-runner";
import type { ApiClient } from "@flotilla/client";
import { Control } from "@flotilla/cluster-client/control.ts";
import { explanationText, readSnapshot } from "@flotilla/cluster-client/why/index.ts";
import { explainCluster } from "@flotilla/explain";
import { Channel } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import type { Placement } from "../model/application.ts";

const MAX_LOGS = 3;
const LOG_LINES = 8;
const MAX_LINE_LENGTH = 300;

/** Returns the end of the logs of containers that have failed, one for each name. */
async function readFailedLogs(pods: readonly Pod[], { readLog }: RequestDeps): Promise<string> {
  const failed = new Map<string, Pod>();
  for (const pod of pods) {
    const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
    for (const { name, state, lastState } of [...initContainerStatuses, ...containerStatuses]) {
      const exit = state?.terminated ?? (state?.waiting && lastState?.terminated);
      if (exit?.exitCode) failed.set(name, pod);
    }
  }

  const sections = [...failed].slice(0, MAX_LOGS).map(async ([container, { metadata }]) => {
    const log = await readLog(metadata.namespace ?? "", metadata.name ?? "", container).catch(
      errorMessage,
    );
    const lines = log
      .trimEnd()
      .split("\n")
      .slice(-LOG_LINES)
      .map((line) => `  ${line.slice(0, MAX_LINE_LENGTH)}\n`);
    return log.trim()
      ? `\nThe log of the container ${container} in ${metadata.name} ends with:\n${lines.join("")}`
      : "";
  });
  return (await Promise.all(sections)).join("");
}

/**
 * Returns what `flotilla why` says about a copy. In place of the commands for what is soon deleted,
 * it has the logs that they would show.
 */
export async function explainCopy(
  { namespaces }: Placement,
  {
    clock,
    api,
    requests,
    controlSocket,
  }: { clock: Clock; api: ApiClient; requests: RequestDeps; controlSocket: string },
): Promise<string> {
  const control = new Control(new Channel(`unix://${controlSocket}`, { clock }));
  try {
    const status = await control.call(ControlService.status, {});
    const snapshot = await readSnapshot({ api, control, clock }, status);

    const own = [...namespaces.values()];
    const found = explainCluster(snapshot)
      .filter(({ about }) => own.includes(about.metadata.namespace ?? ""))
      .map(({ next, ...explanation }) => explanation);
    const options = { language: "en", nowMs: snapshot.nowMs, verbose: false } as const;
    const text = explanationText(found, { ...options, rewriteHints: (command) => command });

    const lists = await Promise.all(own.map((namespace) => api.list(Pods, { namespace })));
    return (
      text +
      (await readFailedLogs(
        lists.flatMap(({ items }) => items),
        requests,
      ))
    );
  } finally {
    control.close();
  }
}
