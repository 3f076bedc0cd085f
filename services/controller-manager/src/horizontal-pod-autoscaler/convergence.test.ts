import assert from "node:assert/strict";
import { test } from "node:test";
import { randomInt, seededRandom } from "@flotilla/base";
import {
  appendToHistory,
  type History,
  type NormalizationInput,
  normalizeDesiredReplicas,
} from "./normalize.ts";

const SYNC_MS = 15_000;

/**
 * Applies random loads to an autoscaler with random behavior, with a reconciliation every 15 s.
 * - Safety: the replica count stays between min and max, never changes faster than the policies
 *   allow, and never falls below the recommendations within the stabilization window.
 * - Liveness, under constant load: the replica count is exactly what the load needs.
 */
for (let seed = 1; seed <= 25; seed++) {
  test(`an autoscaler changes the size within its limits, seed ${seed}`, () => {
    const random = seededRandom(seed);
    const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;

    const min = pick(1, 3);
    const max = pick(10, 40);
    const step = pick(1, 2, 5);
    const windowSeconds = pick(0, 60, 300);
    const policies = [{ type: "Pods", value: step, periodSeconds: 60 }];
    const rules = (stabilizationWindowSeconds: number) => ({
      policies,
      selectPolicy: "Max",
      stabilizationWindowSeconds,
    });
    const behavior = pick(true, false)
      ? ({ scaleUp: rules(0), scaleDown: rules(windowSeconds) } as NormalizationInput["behavior"])
      : undefined;

    let history: History = { proposals: [], added: [], removed: [] };
    let current = pick(min, max);
    const sizes = [current];

    const reconcile = (nowMs: number, proposed: number) => {
      const { replicas } = normalizeDesiredReplicas(
        { current, proposed, min, max, behavior, downWindowMs: 300_000, nowMs },
        history,
      );
      assert.ok(replicas >= min && replicas <= max, `${replicas} is not between ${min} and ${max}`);

      // Policies count from the size one minute ago, so returning to that size is always allowed.
      const start = sizes.at(-4) ?? sizes[0]!;
      const delta = replicas > current ? replicas - start : start - replicas;
      if (behavior && replicas !== current) {
        assert.ok(delta <= step, `from ${start} to ${replicas} by ${step} a minute`);
      }

      const window = history.proposals.filter(
        ({ atMs }) => atMs > nowMs - (behavior ? windowSeconds : 300) * 1000,
      );
      if (replicas < current) {
        assert.ok(
          window.every((each) => replicas >= Math.min(each.replicas, max)),
          "shrunk too soon",
        );
      }

      const change = replicas - current;
      history = {
        proposals: appendToHistory(history.proposals, proposed, nowMs),
        added: change > 0 ? appendToHistory(history.added, change, nowMs) : history.added,
        removed: change < 0 ? appendToHistory(history.removed, -change, nowMs) : history.removed,
      };
      current = replicas;
      sizes.push(current);
    };

    let nowMs = 1_000_000;
    for (let i = 0; i < 200; i++, nowMs += SYNC_MS) reconcile(nowMs, randomInt(random, 50) + 1);
    for (let i = 0; i < 400; i++, nowMs += SYNC_MS) reconcile(nowMs, 6);
    assert.equal(current, 6);
  });
}
