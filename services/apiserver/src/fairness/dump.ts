import { formatDuration, rfc3339Micro } from "@flotilla/base";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import type { FlowController } from "./fairness.ts";
import type { PriorityLevel, Rejection } from "./priority-level.ts";

type Levels = Pick<FlowController, "levels">;

const ROOT = "/debug/api_priority_and_fairness/";
/** A level may have millions of queues. Empty queues above this index are omitted. */
const MAX_QUEUES_LISTED = 10_000;
const NONE = "<none>";

/**
 * Returns the page under /debug/api_priority_and_fairness, or undefined if the path isn't one of
 * these pages.
 */
export function dumpPage(
  fairness: Levels,
  { info, query }: Pick<Call, "info" | "query">,
): Reply | undefined {
  if (info.verb !== "get" || !info.path.startsWith(ROOT)) return undefined;
  const page = PAGES.get(info.path.slice(ROOT.length));
  if (!page) return undefined;
  const body = table(page(fairness, (query.get("includeRequestDetails") ?? "") !== ""));
  return { type: "document", code: 200, contentType: "text/plain; charset=utf-8", body };
}

type Rows = (string | number | boolean)[][];

const PAGES = new Map<string, (fairness: Levels, details: boolean) => Rows>([
  ["dump_priority_levels", priorityLevels],
  ["dump_queues", queues],
  ["dump_requests", requests],
]);

function priorityLevels({ levels }: Levels): Rows {
  const header = ["ActiveQueues", "IsIdle", "IsQuiescing", "WaitingRequests", "ExecutingRequests"];
  const counted = (level: PriorityLevel, ...reasons: Rejection[]) =>
    reasons.reduce((sum, reason) => sum + (level.rejected.get(reason) ?? 0), 0);

  return [
    [
      "PriorityLevelName",
      ...header,
      "DispatchedRequests",
      "RejectedRequests",
      "TimedoutRequests",
      "CancelledRequests",
    ],
    ...[...levels.values()].map((level) => [
      level.name,
      [...level.queues.values()].filter(({ waiting }) => waiting.length > 0).length,
      level.idle,
      level.quiescing,
      level.waitingCount,
      level.running,
      level.dispatched,
      counted(level, "queue-full", "concurrency-limit"),
      counted(level, "time-out"),
      counted(level, "cancelled"),
    ]),
  ];
}

function queues({ levels }: Levels): Rows {
  const names = [
    "PendingRequests",
    "ExecutingRequests",
    "SeatsInUse",
    "NextDispatchR",
    "InitialSeatsSum",
    "MaxSeatsSum",
    "TotalWorkSum",
  ];

  const rows: Rows = [["PriorityLevelName", "Index", ...names]];
  const none = (name: string) => [name, ...Array<string>(names.length + 1).fill(NONE)];

  for (const level of levels.values()) {
    const count = Math.min(level.limits.queuing?.queues ?? 0, MAX_QUEUES_LISTED);
    const indexes = new Set([
      ...Array(count).keys(),
      ...[...level.queues.keys()].sort((a, b) => a - b),
    ]);
    if (indexes.size === 0) rows.push(none(level.name));

    for (const index of indexes) {
      const { waiting, running, seatsRunning, nextStart } = level.queues.get(index) ?? {
        waiting: [],
        running: 0,
        seatsRunning: 0,
        nextStart: 0,
      };
      rows.push([
        level.name,
        index,
        waiting.length,
        running,
        seatsRunning,
        `${nextStart.toFixed(8)}ss`,
        waiting.reduce((sum, { work }) => sum + work.initialSeats, 0),
        waiting.reduce((sum, { seats }) => sum + seats, 0),
        NONE,
      ]);
    }
  }

  return rows;
}

function requests({ levels }: Levels, details: boolean): Rows {
  const header = [
    "PriorityLevelName",
    "FlowSchemaName",
    "QueueIndex",
    "RequestIndexInQueue",
    "FlowDistingsher",
    "ArriveTime",
    "InitialSeats",
    "FinalSeats",
    "AdditionalLatency",
  ];
  const more = [
    "UserName",
    "Verb",
    "APIPath",
    "Namespace",
    "Name",
    "APIVersion",
    "Resource",
    "SubResource",
  ];

  const rows: Rows = [[...header, ...(details ? more : [])]];
  for (const level of levels.values()) {
    for (const { index, waiting } of level.queues.values()) {
      for (const [
        position,
        { call, schema, distinguisher, arrivedMs, work },
      ] of waiting.entries()) {
        const { verb, path, namespace, name, group, version, resource, subresource } = call.info;
        const apiVersion = group === "" ? version : `${group}/${version}`;
        rows.push([
          ...[level.name, schema, index, position, distinguisher, rfc3339Micro(arrivedMs)],
          ...[work.initialSeats, work.finalSeats, formatDuration(work.additionalMs)],
          ...(details
            ? [call.user.name, verb, path, namespace, name, apiVersion, resource, subresource]
            : []),
        ]);
      }
    }
  }
  return rows;
}

/**
 * Formats a table as upstream does with Go's tabwriter: columns at least 8 wide, and a comma after
 * each value except the last.
 */
function table(rows: Rows): string {
  const cells = rows.map((row) =>
    row.map((value, i) => (i < row.length - 1 ? `${value},` : String(value))),
  );
  const widths = (cells[0] ?? []).map((_, column) =>
    Math.max(8, ...cells.map((row) => (row[column]?.length ?? 0) + 1)),
  );
  return cells
    .map(
      (row) =>
        `${row.map((cell, i) => (i < row.length - 1 ? cell.padEnd(widths[i] ?? 0) : cell)).join("")}\n`,
    )
    .join("");
}
