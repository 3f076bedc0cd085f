import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { Control } from "@flotilla/cluster-client/control.ts";
import { explanationText, readSnapshot } from "@flotilla/cluster-client/why/index.ts";
import { explainCluster } from "@flotilla/explain";
import { Channel } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import type { Placement } from "../model/application.ts";

/** Returns what `flotilla why` says about a copy, without the commands for what is soon deleted. */
export async function explainCopy(
  { namespaces }: Placement,
  { clock, api, controlSocket }: { clock: Clock; api: ApiClient; controlSocket: string },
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
    return explanationText(found, { ...options, rewriteHints: (command) => command });
  } finally {
    control.close();
  }
}
