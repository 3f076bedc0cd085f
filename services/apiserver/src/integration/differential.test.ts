import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { ALLOWED } from "./differential/allowed.ts";
import { Client } from "./differential/client.ts";
import { differences } from "./differential/compare.ts";
import { Reference, upstreamServer } from "./differential/reference.ts";
import { SEQUENCES } from "./differential/sequences.ts";
import { hasRealEtcd } from "./etcd.ts";
import { Harness } from "./harness.ts";

const binary = upstreamServer();
const skip = !binary || !hasRealEtcd();

describe("the same requests to upstream's kube-apiserver and to this one", { skip }, () => {
  const harness = new Harness();
  const reference = new Reference();
  let expected: Client;
  let actual: Client;

  before(async () => {
    await Promise.all([harness.start(1), reference.start(binary!)]);
    expected = new Client(reference.dir, reference.port);
    actual = new Client(harness.dir, harness.port(0));
    await expected.ready();
  });
  after(() => {
    expected?.close();
    actual?.close();
    reference.stop();
    harness.stop();
  });

  for (const [name, steps] of Object.entries(SEQUENCES)) {
    test(name, async () => {
      const unexplained: string[] = [];
      for (const step of steps) {
        const [their, our] = await Promise.all([expected.send(step), actual.send(step)]);
        const found = differences(their, our).filter(
          (line) => !ALLOWED.some(({ difference }) => difference?.test(line)),
        );
        unexplained.push(
          ...found.map(
            (line) => `${step.method} ${step.path} ${JSON.stringify(step.body) ?? ""}\n  ${line}`,
          ),
        );
      }
      assert.deepEqual(unexplained, []);
    });
  }
});
