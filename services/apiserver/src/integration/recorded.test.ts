import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { buildSteps, classify, getUrls, type RecordedCase } from "./differential/cases.ts";
import { Client } from "./differential/client.ts";
import type { ApiResponse } from "./differential/compare.ts";
import { customObjects, define } from "./differential/definitions.ts";
import { CaseRunner } from "./differential/dialogue.ts";
import { discover, prepare, type Resource } from "./differential/resources.ts";
import { Harness } from "./harness.ts";

const CASES = readFileSync(new URL("differential/recorded.jsonl", import.meta.url), "utf8")
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line) as RecordedCase);

/**
 * The responses were recorded from upstream's kube-apiserver. `npm run compare -- api --record`
 * records them again.
 */
describe("responses of upstream's kube-apiserver to the same requests", () => {
  const harness = new Harness();
  let client: Client;
  let resources: Map<string, Resource>;

  before(async () => {
    await harness.start(1);
    client = new Client(harness.dir, harness.port(0));
    await prepare(client);
    await define(client, customObjects());
    resources = await discover(client);
  });
  after(() => {
    client?.close();
    harness.stop();
  });

  const kinds = [...new Set(CASES.map(({ create }) => create.kind))].sort();
  for (const kind of kinds) {
    test(kind, async () => {
      const different: string[] = [];
      for (const [index, recorded] of CASES.entries()) {
        if (recorded.create.kind !== kind) continue;
        const resource = resources.get(`${recorded.create.apiVersion}/${kind}`)!;
        const name = `x${index}`;
        let reply: ApiResponse | undefined;
        const runner = new CaseRunner(client);
        for (const step of buildSteps(recorded, resource, name)) reply = await runner.send(step);
        for (const url of getUrls(recorded, resource, name)) {
          await client.send({ method: "DELETE", path: `${url}?gracePeriodSeconds=0` });
        }
        // The name of the object is part of some responses.
        const renamed = JSON.parse(
          JSON.stringify(recorded.upstream).replaceAll("<name>", name),
        ) as ApiResponse;
        const { differences } = classify(renamed, reply!);
        if (differences.length > 0) {
          different.push(
            `${JSON.stringify([recorded.create, recorded.changes])}\n  ${differences.join("\n  ")}`,
          );
        }
      }
      assert.deepEqual(different, []);
    });
  }
});
