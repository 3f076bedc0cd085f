import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Step } from "../../../services/apiserver/src/integration/differential/sequences.ts";
import { CaseGenerator } from "./case-generator.ts";
import { Comparator } from "./comparator.ts";
import { FuzzRun } from "./fuzz-run.ts";
import { transcribe, transcript } from "./transcript.ts";

const FILE = join(tmpdir(), `flotilla-transcript-${process.pid}.jsonl`);
after(() => rmSync(FILE, { force: true }));

const RESOURCES = new Map([["v1/ConfigMap", { path: "/api/v1/namespaces/apidiff/configmaps" }]]);
const OBJECTS = [
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { a: "b" } },
];

/** Echoes requests but rejects patches, with two causes in varying order. */
function server(message = "wrong") {
  const turns = new Map<string, number>();
  return {
    send: async ({ method, path }: Step) => {
      const turn = turns.get(path) ?? 0;
      turns.set(path, turn + 1);
      const causes = (turn % 2 === 0 ? ["a", "b"] : ["b", "a"]).map((field) => ({
        field,
        message,
      }));
      const body = method === "PATCH" ? { details: { causes } } : { method, path };
      return {
        status: method === "PATCH" ? 422 : 200,
        type: "application/json",
        warning: "",
        body,
      };
    },
  };
}

const found = async (message: string) => {
  const fuzzRun = new FuzzRun(new Comparator(undefined, server(message)), RESOURCES);
  await fuzzRun.replay(FILE, () => true);
  return fuzzRun.found;
};

test("recorded responses are compared later, and any recorded variant matches", async () => {
  const generator = new CaseGenerator(RESOURCES, OBJECTS, 1);
  await transcribe(server(), RESOURCES, generator, (sent) => sent < 200, FILE);
  let varied = 0;
  for await (const { answers } of transcript(FILE)) {
    varied += answers.filter((all) => all.length === 2).length;
  }
  assert.ok(varied > 20);
  assert.deepEqual([...(await found("wrong"))], []);
  const groups = [...(await found("other")).keys()];
  assert.deepEqual(
    groups.filter((group) => !group.startsWith("other words: .body.details.causes[]")),
    [],
  );
  assert.ok(groups.length > 0);
});
