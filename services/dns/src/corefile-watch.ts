import { isDeepStrictEqual } from "node:util";
import type { ConfigMap } from "@flotilla/api";
import type { Logger } from "@flotilla/base";
import type { EventRecorder, Informer } from "@flotilla/client";
import type { Dns } from "./app.ts";
import type { DnsMetrics } from "./metrics.ts";

interface CorefileWatchDeps {
  log: Logger;
  events: Pick<EventRecorder, "event">;
  metrics: Pick<DnsMetrics, "reloadFailed">;
  /** Informer for the ConfigMap `coredns` in the namespace kube-system. */
  configMaps: Informer<ConfigMap>;
}

/**
 * Loads the Corefile and related files from the ConfigMap, and reloads them on changes. As in
 * CoreDNS, an invalid Corefile leaves the previous one in effect. The error is logged and recorded
 * as an event on the ConfigMap.
 */
export function watchCorefile(
  { log, events, metrics, configMaps }: CorefileWatchDeps,
  dns: Pick<Dns, "configure">,
): void {
  let current: ConfigMap["data"];

  const reload = (map: ConfigMap | undefined) => {
    if (isDeepStrictEqual(map?.data, current)) return;
    current = map?.data;

    try {
      const unsupported = dns.configure(current?.["Corefile"], current);
      log.info("configured", { resourceVersion: map?.metadata.resourceVersion, unsupported });
      if (map && unsupported.length > 0) {
        events.event(
          map,
          "Warning",
          "NotSupported",
          `ignored in the Corefile: ${unsupported.join(", ")}`,
        );
      }
    } catch (error) {
      metrics.reloadFailed.inc();
      log.error("invalid Corefile, keeping the previous one", { error: (error as Error).message });
      if (map) {
        events.event(
          map,
          "Warning",
          "InvalidCorefile",
          `${(error as Error).message}; keeping the previous Corefile`,
        );
      }
    }
  };

  configMaps.subscribe({ add: reload, update: reload, delete: () => reload(undefined) });
}
