import assert from "node:assert/strict";
import { test } from "node:test";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { checkWorkload, type Guarantees } from "./check-workload.ts";
import { OperationGenerator } from "./generator.ts";
import type { Anomaly, ClientOperation, Invocation, ModelName, Value } from "./history.ts";
import { checkRegister } from "./register.ts";

const MODELS: ModelName[] = ["set", "register", "counter", "queue"];

/**
 * Builds a sequential history from lines such as "ok add 1", "ok final read [1]" and "ok add 2
 * a/1". Each takes 10 ms.
 */
function history(...lines: string[]): ClientOperation[] {
  return lines.map((line, i) => {
    const [type, f, value = "null", server] = line.replace("final ", "").split(" ");
    const [node, term] = server?.split("/") ?? [];
    const times = { invokedMs: 100 * i, completedMs: 100 * i + 10 };
    const more = {
      ...(line.includes("final") && { final: true }),
      ...(type !== "ok" && { error: "timeout" }),
      node,
      term,
    };
    return {
      client: "c1",
      key: "k",
      type,
      f,
      value: JSON.parse(value),
      ...times,
      ...more,
    } as ClientOperation;
  });
}

function findings(guarantees: Guarantees | ModelName, ...lines: string[]): string[] {
  const { anomalies, unproven } = checkWorkload(
    history(...lines),
    typeof guarantees === "string" ? { model: guarantees } : guarantees,
  );
  return [
    ...anomalies.map(({ summary }) => summary),
    ...unproven.map((reason) => `unproven: ${reason}`),
  ];
}

test("a set", () => {
  assert.deepEqual(
    findings("set", "ok add 1", "info add 2", "info add 3", "fail add 4", "ok final read [3,1]"),
    [],
  );
  assert.deepEqual(
    findings("set", "ok add 1", "ok add 2", "ok add 3", "fail add 4", "ok final read [3,3,4,9]"),
    [
      "2 of 3 acknowledged writes were lost",
      "1 write was reported as failed, but took effect",
      "1 write was applied more than once",
      "1 value was read that no client wrote: 9",
    ],
  );
  assert.deepEqual(
    findings({ model: "set", allowDuplicates: true }, "ok add 1", "ok final read [1,1]"),
    [],
  );
  assert.deepEqual(findings("set", "ok add 1", "ok final read [1]", "ok add 2"), []);
});

test("a counter", () => {
  const increments = ["ok increment 1", "ok increment 1", "info increment 1", "fail increment 1"];
  assert.deepEqual(
    findings("counter", "ok read null", ...increments, "ok read 2", "ok final read 3"),
    [],
  );
  assert.deepEqual(findings("counter", ...increments, "ok final read 1"), [
    "at least 1 of 2 acknowledged increments was lost",
  ]);
  assert.deepEqual(findings("counter", ...increments, "ok read 1", "ok final read 3"), [
    "1 of 2 reads missed acknowledged increments",
  ]);
  assert.match(
    findings("counter", ...increments, "ok final read 2").join(),
    /^unproven: 1 increment with an unknown outcome could hide/,
  );
  assert.deepEqual(findings("counter", ...increments, "ok final read 4"), [
    "1 of 1 reads counted more increments than were made",
  ]);
});

test("a queue: each dequeue with an unknown outcome may have taken one missing message, or hide its loss", () => {
  const enqueues = ["ok enqueue 1", "ok enqueue 2"];
  assert.deepEqual(
    findings("queue", ...enqueues, "info dequeue", "ok final dequeue 2", "ok final dequeue null"),
    [
      "unproven: 1 acknowledged message was never delivered; 1 dequeue with an unknown outcome could hide that loss",
    ],
  );
  assert.deepEqual(findings("queue", ...enqueues, "info dequeue", "ok final dequeue null"), [
    "at least 1 of 2 acknowledged messages was lost",
  ]);
  assert.deepEqual(findings("queue", ...enqueues, "fail dequeue", "ok final dequeue null"), [
    "2 of 2 acknowledged messages were lost",
  ]);
  assert.match(
    findings("queue", ...enqueues, "ok dequeue null", "ok final dequeue 1").join(),
    /^unproven: the queue was not drained/,
  );
});

test("a register", () => {
  const ambiguous = [
    "unproven: 1 write with an unknown outcome either took effect late, or acknowledged writes that followed were lost",
  ];

  assert.deepEqual(
    findings("register", "info write 1", "ok write 2", "info write 3", "ok final read 3"),
    [],
  );
  assert.deepEqual(
    findings("register", "info write 1", "ok write 2", "ok read 2", "ok final read 1"),
    ambiguous,
  );
  assert.deepEqual(
    findings("register", "info write 1", "info cas [1,2]", "ok write 3", "ok final read 2"),
    ambiguous,
  );
  assert.deepEqual(
    findings("register", "ok write 1", "ok write 2", "ok read 1", "ok final read 2"),
    ["1 of 2 reads returned data that was up to 90 ms out of date"],
  );

  for (const impossible of ["ok cas [7,3]", "ok read 5", "ok read 9"]) {
    assert.deepEqual(
      findings(
        "register",
        "ok write 1",
        "fail write 5",
        impossible,
        "ok write 4",
        "ok final read 4",
      ),
      ["the history was not linearizable"],
    );
  }

  assert.match(
    checkRegister(history("ok write 1", "ok write 2", "ok final read 2"), 1).unproven.join(),
    /gave up/,
  );
});

test("two primaries are distinguished from a failback by their terms", () => {
  const check = (...servers: string[]) => {
    const adds = servers.map((server, i) => `ok add ${i} ${server}`.trim());
    return findings(
      { model: "set", singlePrimary: true },
      ...adds,
      `ok final read [${[...servers.keys()]}]`,
    ).join();
  };
  assert.equal(check("a/1", "b/2", "a/3"), "");
  assert.equal(check("a", "a", "b"), "");
  assert.equal(check("a/1", "b/2", "a/1"), "a and b both acknowledged writes as the primary");
  assert.match(check("a", "b", "a"), /^unproven: .* may have been a failback$/);
  assert.match(check("a/1", ""), /^unproven: not every acknowledged write names its node/);
});

test("a late response of the former primary does not count as a second primary", () => {
  const operations = history(
    "ok add 1 a/1",
    "ok add 2 a/1",
    "ok add 3 b/2",
    "ok final read [1,2,3]",
  );
  const delayed = operations.map((operation) =>
    operation.value === 2 ? { ...operation, completedMs: 250 } : operation,
  );
  assert.deepEqual(checkWorkload(delayed, { model: "set", singlePrimary: true }).anomalies, []);
});

test("downtime and the window of lost data", () => {
  const lines = [
    "ok add 1",
    "ok add 2",
    "ok add 3",
    "info add 4",
    "fail add 5",
    "ok add 6",
    "ok final read [1,6]",
  ];
  const { downtimeMs, lostWindow, writes } = checkWorkload(history(...lines), { model: "set" });
  assert.equal(downtimeMs, 510 - 300);
  assert.deepEqual(lostWindow, { fromMs: 110, toMs: 210 });
  assert.deepEqual(writes, { ok: 4, fail: 1, info: 1 });
});

test("a write that fails is downtime, also if the client gives no reason", () => {
  const operations = history("ok add 1", "fail add 2", "fail add 3", "ok add 4").map(
    ({ error, ...operation }) => operation,
  );
  assert.deepEqual(checkWorkload(operations, { model: "set" }).outage, { fromMs: 100, toMs: 310 });
});

type Bug =
  "loses writes" | "applies writes twice" | "applies failed writes" | "reads from a stale replica";

/**
 * A server with all four data types. Each key is a list, of which a register shows the last element
 * and a counter the length.
 */
function apply(
  lists: Map<string, number[]>,
  model: ModelName,
  { f, key, value }: Invocation,
): Value | "mismatch" {
  const list = lists.get(key) ?? [];
  lists.set(key, list);
  if (f === "dequeue") return list.shift() ?? null;
  if (f === "read") {
    return model === "set" ? [...list] : model === "counter" ? list.length : (list.at(-1) ?? null);
  }
  if (Array.isArray(value) && value[0] !== list.at(-1)) return "mismatch";
  list.push(Array.isArray(value) ? value[1] : value);
  return value;
}

/**
 * Runs concurrent clients against a server whose bug strikes in the middle third. With
 * `hasTimeouts`, a fifth of the operations have an unknown outcome: they take effect in time, much
 * later, or never.
 */
function simulate(
  model: ModelName,
  random: Random,
  hasTimeouts: boolean,
  bug?: Bug,
): ClientOperation[] {
  const generator = new OperationGenerator({ model, cas: true }, "k", random);
  const lists = new Map<string, number[]>();
  const operations: ClientOperation[] = [];
  const delayed: Invocation[] = [];
  let replica = lists;
  let nowMs = 0;

  const record = (
    invocation: Invocation,
    type: ClientOperation["type"],
    value = invocation.value,
  ) => {
    nowMs += 10;
    const spreadMs = invocation.final ? 1 : 30;
    const times = {
      invokedMs: nowMs - 1 - randomInt(random, spreadMs),
      completedMs: nowMs + 1 + randomInt(random, spreadMs),
    };
    const operation = { ...invocation, client: "c", type, value, ...times };
    operations.push(operation);
    generator.observe(operation);
  };

  for (let i = 0; i < 300; i++) {
    const active = i >= 100 && i < 200 ? bug : undefined;
    if (i === 100) replica = structuredClone(lists);
    for (const late of random.next() < 0.1 ? delayed.splice(0, 1) : []) apply(lists, model, late);

    const invocation = generator.next();
    const isWrite = invocation.value !== null;
    if (hasTimeouts && random.next() < 0.2) {
      const fate = randomInt(random, 3);
      if (fate === 0) apply(lists, model, invocation);
      if (fate === 1) delayed.push(invocation);
      record(invocation, "info");
    } else if (random.next() < 0.25) {
      if (isWrite && active === "applies failed writes") apply(lists, model, invocation);
      record(invocation, "fail");
    } else {
      if (isWrite && active === "applies writes twice") apply(lists, model, invocation);
      const isOnReplica = active === (isWrite ? "loses writes" : "reads from a stale replica");
      const result = apply(isOnReplica ? replica : lists, model, invocation);
      if (result === "mismatch") {
        record(invocation, "fail");
      } else {
        record(invocation, "ok", result);
      }
    }
  }

  nowMs += 100;
  for (const invocation of generator.finalOperations()) {
    do record(invocation, "ok", apply(lists, model, invocation) as Value);
    while (invocation.f === "dequeue" && operations.at(-1)?.value !== null);
  }

  return operations.sort((a, b) => a.completedMs - b.completedMs);
}

for (const model of MODELS) {
  test(`a correct ${model} has no anomaly, and only operations with an unknown outcome can leave it unproven`, () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { anomalies, unproven } = checkWorkload(simulate(model, seededRandom(seed), true), {
        model,
      });
      const unexplained = unproven.filter(
        (reason) => model === "set" || !/\d+ \w+ with an unknown outcome/.test(reason),
      );
      assert.deepEqual([...anomalies, ...unexplained], [], `seed ${seed}`);

      const certain = checkWorkload(simulate(model, seededRandom(seed), false), { model });
      assert.deepEqual([...certain.anomalies, ...certain.unproven], [], `seed ${seed}`);
    }
  });

  test(`a ${model} is not valid without a final read, or without an acknowledged write`, () => {
    const operations = simulate(model, seededRandom(1), true);
    const withoutOutcome = (isAffected: (operation: ClientOperation) => boolean) =>
      operations.map(
        (operation): ClientOperation =>
          isAffected(operation) ? { ...operation, type: "info" } : operation,
      );
    for (const incomplete of [
      [],
      withoutOutcome(({ final }) => final === true),
      withoutOutcome(({ final }) => !final),
    ]) {
      const { anomalies, unproven } = checkWorkload(incomplete, { model });
      assert.deepEqual(anomalies, []);
      assert.notDeepEqual(unproven, []);
    }
  });
}

const PLANTED: [ModelName, Bug, Anomaly["kind"]][] = [
  ["set", "loses writes", "lost"],
  ["set", "applies writes twice", "duplicated"],
  ["set", "applies failed writes", "resurrected"],
  ["register", "loses writes", "stale"],
  ["register", "reads from a stale replica", "stale"],
  ["register", "applies failed writes", "not-linearizable"],
  ["counter", "loses writes", "lost"],
  ["counter", "applies writes twice", "unexpected"],
  ["counter", "reads from a stale replica", "stale"],
  ["queue", "loses writes", "lost"],
  ["queue", "applies writes twice", "duplicated"],
  ["queue", "applies failed writes", "resurrected"],
];

for (const [model, bug, kind] of PLANTED) {
  test(`a ${model} that ${bug} is found`, () => {
    for (let seed = 1; seed <= 3; seed++) {
      const { anomalies } = checkWorkload(
        simulate(model, seededRandom(seed), model !== "register", bug),
        { model },
      );
      assert.equal(anomalies[0]?.kind, kind, `seed ${seed}`);
    }
  });
}
