import { rejects, type Tree } from "../../testing/causes.ts";

const event = (more: Tree): Tree => ({
  regarding: { kind: "Pod", name: "p", namespace: "default" },
  eventTime: "2020-01-01T00:00:00.000000Z",
  reportingController: "a.b/c",
  reportingInstance: "i",
  action: "A",
  reason: "R",
  type: "Normal",
  ...more,
});

rejects("Event", [
  [
    event({ reason: "", series: { count: 1 } }),
    [
      "reason: Required value",
      'series.count: Invalid value: "": should be at least 2',
      "series.lastObservedTime: Required value",
    ],
  ],
]);
