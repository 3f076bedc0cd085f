import type { Labels, Histogram as Series } from "@flotilla/base/prometheus.ts";
import type { Registry } from "prom-client";
import { expose } from "../request/expose.ts";
import type { FlowController } from "./fairness.ts";
import type { FlowSeries } from "./flow-series.ts";
import type { PriorityLevel } from "./priority-level.ts";

const PREFIX = "apiserver_flowcontrol_";

const LEVEL_GAUGES: [name: string, help: string, value: (level: PriorityLevel) => number][] = [
  ["nominal_limit_seats", "The level's share of the seats.", ({ limits }) => limits.nominal],
  ["lower_limit_seats", "The seats that the level doesn't lend.", ({ limits }) => limits.lower],
  ["upper_limit_seats", "The most seats that the level may have.", ({ limits }) => limits.upper],
  ["current_limit_seats", "The seats that the level has now.", (level) => level.currentLimit],
  [
    "demand_seats_high_watermark",
    "The highest demand for seats in the last adjustment period.",
    ({ demand }) => demand.stats.highWatermark,
  ],
  [
    "demand_seats_average",
    "The average demand for seats in the last adjustment period.",
    ({ demand }) => demand.stats.average,
  ],
  [
    "demand_seats_stdev",
    "The standard deviation of the demand for seats in the last adjustment period.",
    ({ demand }) => demand.stats.deviation,
  ],
  [
    "demand_seats_smoothed",
    "The smoothed demand for seats.",
    ({ demand }) => demand.stats.smoothed,
  ],
];

const FLOW_GAUGES: [name: string, help: string, value: (series: FlowSeries) => number][] = [
  ["current_inqueue_requests", "Requests that wait in queues.", ({ waiting }) => waiting.requests],
  [
    "current_inqueue_seats",
    "Seats that the waiting requests need.",
    ({ waiting }) => waiting.seats,
  ],
  ["current_executing_requests", "Requests being served.", ({ running }) => running.requests],
  [
    "current_executing_seats",
    "Seats of the requests being served.",
    ({ running }) => running.seats,
  ],
];

const HISTOGRAMS: [name: string, help: string, of: (series: FlowSeries) => [Labels, Series][]][] = [
  [
    "request_wait_duration_seconds",
    "How long requests have waited in their queue.",
    ({ waitSeconds }) => [
      [{ execute: "true" }, waitSeconds.dispatched],
      [{ execute: "false" }, waitSeconds.rejected],
    ],
  ],
  [
    "request_execution_seconds",
    "How long requests have run. For a watch, that is until its initial events were sent.",
    ({ runSeconds }) => [
      [{ type: "regular" }, runSeconds.regular],
      [{ type: "watch" }, runSeconds.watch],
    ],
  ],
  ["work_estimated_seats", "The seats that requests need.", (one) => [[{}, one.estimatedSeats]]],
];

/** Registers metrics with upstream's names. Their values are computed when the metrics are read. */
export function registerFairnessMetrics(registry: Registry, fairness: FlowController): void {
  const listSeries = () => [...fairness.series.values()];

  for (const [name, help, value] of LEVEL_GAUGES) {
    expose(registry, PREFIX + name, "gauge", help, () =>
      [...fairness.levels.values()].map((level) => ({
        labels: { priority_level: level.name },
        value: value(level),
      })),
    );
  }
  for (const [name, help, value] of FLOW_GAUGES) {
    expose(registry, PREFIX + name, "gauge", help, () =>
      listSeries().map((series) => ({ labels: series.labels, value: value(series) })),
    );
  }
  for (const [name, help, of] of HISTOGRAMS) {
    expose(registry, PREFIX + name, "histogram", help, () =>
      listSeries().flatMap((series) =>
        of(series)
          .filter(([, histogram]) => !histogram.isEmpty)
          .flatMap(([labels, histogram]) =>
            histogram.samples(PREFIX + name, { ...labels, ...series.labels }),
          ),
      ),
    );
  }

  expose(registry, `${PREFIX}dispatched_requests_total`, "counter", "Requests that have run.", () =>
    listSeries().map(({ labels, dispatched }) => ({ labels, value: dispatched })),
  );
  expose(registry, `${PREFIX}rejected_requests_total`, "counter", "Rejected requests.", () =>
    listSeries().flatMap(({ labels, rejected }) =>
      [...rejected].map(([reason, value]) => ({ labels: { ...labels, reason }, value })),
    ),
  );
}
