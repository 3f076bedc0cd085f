import assert from "node:assert/strict";
import { test } from "node:test";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { OperationChooser } from "../etcd/operation-chooser.ts";
import {
  checkLinearizable,
  type KvInput,
  type KvOutput,
  type KvStep,
  kvModel,
  type Operation,
  shorten,
} from "./index.ts";
import { without } from "./shorten.ts";

type Op = Operation<KvInput, KvOutput>;

/** A sequential key-value store with etcd's semantics. */
class ReferenceStore {
  private readonly entries = new Map<
    string,
    { value: string; mod: number; create: number; version: number }
  >();
  private revision = 1;

  run(input: KvInput): KvOutput {
    if (input.kind !== "txn") {
      const [output] = this.apply([input]);
      return { ...output!, revision: this.revision };
    }
    const succeeded = input.compare.every(({ key, target, operand }) => {
      const entry = this.entries.get(key);
      return target === "value" ? entry?.value === operand : (entry?.[target] ?? 0) === operand;
    });
    const responses = this.apply(succeeded ? input.success : input.failure);
    return { kind: "txn", succeeded, responses, revision: this.revision };
  }

  private apply(steps: readonly KvStep[]): KvOutput[] {
    const revision = this.revision + 1;
    return steps.map((step) => {
      const entry = this.entries.get(step.key);
      if (step.kind === "get") return { kind: "get", value: null, ...entry };
      if (step.kind === "put" || entry) this.revision = revision;
      if (step.kind === "put") {
        const { create = revision, version = 0 } = entry ?? {};
        this.entries.set(step.key, {
          value: step.value,
          mod: revision,
          create,
          version: version + 1,
        });
        return { kind: "put" };
      }
      this.entries.delete(step.key);
      return { kind: "delete", deleted: entry ? 1 : 0 };
    });
  }
}

/**
 * Generates a linearizable history: each operation takes effect between its call and its return.
 */
function linearizableHistory(random: Random, count: number, indeterminateRate: number): Op[] {
  const store = new ReferenceStore();
  const clients = ["a", "b", "c", "d"].map((name) => ({
    name,
    chooser: new OperationChooser(name, "k/", random),
    free: 0,
  }));
  const planned = Array.from({ length: count }, () => {
    const client = clients[randomInt(random, clients.length)]!;
    const call = client.free + random.next();
    const effect = call + random.next() * 3;
    client.free = effect + random.next() * 3;
    return { client, call, effect, return: client.free };
  });
  planned.sort((a, b) => a.effect - b.effect);

  return planned.map(({ client, call, return: end }) => {
    const input = client.chooser.choose(0);
    const output = store.run(input);
    client.chooser.remember(input, output);

    const lost = random.next() < indeterminateRate;
    return {
      client: client.name,
      call,
      return: lost ? Number.POSITIVE_INFINITY : end,
      input,
      output: lost ? undefined : output,
    };
  });
}

const computeVerdict = (operations: readonly Op[]) =>
  checkLinearizable(kvModel, operations).verdict;

test("leaving out operations on which no other relies never makes a correct history wrong", () => {
  for (let seed = 1; seed <= 150; seed++) {
    const random = seededRandom(seed);
    // Counts of earlier writes are left out, as `shorten` does it.
    const operations = linearizableHistory(random, 60, 0.05).map((operation): Op => {
      const plain = (output: KvOutput): KvOutput => {
        if (output.kind === "get") {
          return { kind: "get", value: output.value, ...(output.mod ? { mod: output.mod } : {}) };
        }
        if (output.kind === "delete") return { kind: "delete" };
        return output.kind === "txn"
          ? { ...output, responses: output.responses!.map(plain) }
          : output;
      };
      return operation.output ? { ...operation, output: plain(operation.output) } : operation;
    });
    assert.equal(computeVerdict(operations), "linearizable", `seed ${seed}, everything`);

    const subset = without(
      operations,
      operations.filter(() => random.next() < 0.5),
    );
    assert.ok(subset.length < operations.length);
    assert.equal(
      computeVerdict(subset),
      "linearizable",
      `seed ${seed}, ${subset.length} of ${operations.length}`,
    );
  }
});

test("a stale read among hundreds of operations is shown with few others", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const random = seededRandom(seed);
    const operations = linearizableHistory(random, 300, 0);

    const reads = operations.filter(
      ({ input, output, call }) =>
        input.kind === "get" && output?.kind === "get" && output.value && call > 60,
    );
    const victim = reads[randomInt(random, reads.length)]!;
    const key = (victim.input as { key: string }).key;
    const old = operations.find(
      ({ input, output }) => input.kind === "put" && input.key === key && output,
    )!;
    const reply = {
      kind: "get",
      value: (old.input as { value: string }).value,
      mod: old.output!.revision!,
    } as const;

    const result = checkLinearizable(
      kvModel,
      operations.map((operation) =>
        operation === victim ? { ...victim, output: reply } : operation,
      ),
    );
    assert.ok(result.verdict === "violation", `seed ${seed}: ${result.verdict}`);

    const short = shorten(result.partition);
    assert.equal(computeVerdict(short.operations), "violation");
    assert.ok(short.operations.length <= 5, `seed ${seed}: ${short.operations.length} operations`);
    assert.ok(short.operations.includes(short.stuck));
  }
});
