import assert from "node:assert/strict";
import { test } from "node:test";
import { type History, type NormalizationInput, normalizeDesiredReplicas } from "./normalize.ts";

const NOW_MS = 10_000_000;
const ago = (seconds: number, replicas: number) => ({ atMs: NOW_MS - seconds * 1000, replicas });
const none: History = { proposals: [], added: [], removed: [] };
const input = (over: Partial<NormalizationInput>): NormalizationInput => ({
  current: 5,
  proposed: 5,
  min: 1,
  max: 100,
  behavior: undefined,
  downWindowMs: 300_000,
  nowMs: NOW_MS,
  ...over,
});
const pods = (value: number, periodSeconds = 60) => ({ type: "Pods", value, periodSeconds });
const percent = (value: number, periodSeconds = 60) => ({ type: "Percent", value, periodSeconds });
const rules = (policies: object[], over: object = {}) => ({
  stabilizationWindowSeconds: 0,
  selectPolicy: "Max",
  policies,
  ...over,
});
const behavior = (up: object, down: object = rules([percent(100)])) =>
  ({ scaleUp: up, scaleDown: down }) as NormalizationInput["behavior"];

const CASES: [
  name: string,
  input: Partial<NormalizationInput>,
  history: Partial<History>,
  replicas: number,
  limited: string,
  able?: string,
][] = [
  ["in range", { proposed: 8 }, {}, 8, "DesiredWithinRange"],
  ["at most doubled", { proposed: 20 }, {}, 10, "ScaleUpLimit"],
  ["from one to four at once", { current: 1, proposed: 9 }, {}, 4, "ScaleUpLimit"],
  ["never above max", { proposed: 9, max: 7 }, {}, 7, "TooManyReplicas"],
  ["never below min", { proposed: 1, min: 2 }, {}, 2, "TooFewReplicas"],
  [
    "kept high for five minutes",
    { proposed: 2 },
    { proposals: [ago(200, 5), ago(400, 9)] },
    5,
    "DesiredWithinRange",
    "ScaleDownStabilized",
  ],
  [
    "Max takes the policy that allows more",
    { proposed: 50, behavior: behavior(rules([pods(2), percent(100)])) },
    {},
    10,
    "ScaleUpLimit",
  ],
  [
    "Min the one that allows less",
    { proposed: 50, behavior: behavior(rules([pods(2), percent(100)], { selectPolicy: "Min" })) },
    {},
    7,
    "ScaleUpLimit",
  ],
  [
    "what was added counts",
    { proposed: 50, behavior: behavior(rules([pods(4)])) },
    { added: [ago(30, 3), ago(90, 9)] },
    6,
    "ScaleUpLimit",
  ],
  [
    "disabled stays",
    { proposed: 2, behavior: behavior(rules([pods(2)]), rules([], { selectPolicy: "Disabled" })) },
    {},
    5,
    "ScaleDownLimit",
  ],
  [
    "slowly down",
    {
      current: 10,
      proposed: 1,
      behavior: behavior(rules([pods(2)]), rules([percent(10), pods(3)])),
    },
    {},
    7,
    "ScaleDownLimit",
  ],
  [
    "growth waits for its window",
    { proposed: 9, behavior: behavior(rules([pods(50)], { stabilizationWindowSeconds: 60 })) },
    { proposals: [ago(30, 6), ago(90, 1)] },
    ...([6, "DesiredWithinRange", "ScaleUpStabilized"] as const),
  ],
  [
    "a low earlier proposal doesn't shrink what should grow",
    { proposed: 9, behavior: behavior(rules([pods(50)], { stabilizationWindowSeconds: 60 })) },
    { proposals: [ago(30, 2)] },
    ...([5, "DesiredWithinRange", "ScaleUpStabilized"] as const),
  ],
  [
    "a high earlier proposal doesn't grow what should shrink",
    {
      proposed: 2,
      behavior: behavior(rules([pods(50)]), rules([pods(50)], { stabilizationWindowSeconds: 60 })),
    },
    { proposals: [ago(30, 9)] },
    ...([5, "DesiredWithinRange", "ScaleDownStabilized"] as const),
  ],
];
for (const [name, given, history, replicas, limited, able = "ReadyForNewScale"] of CASES) {
  test(`size: ${name}`, () => {
    const result = normalizeDesiredReplicas(input(given), { ...none, ...history });
    assert.deepEqual(
      [result.replicas, result.limited.reason, result.able.reason],
      [replicas, limited, able],
    );
    assert.equal(result.limited.status, limited === "DesiredWithinRange" ? "False" : "True");
  });
}
