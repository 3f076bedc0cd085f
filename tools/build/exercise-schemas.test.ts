import assert from "node:assert/strict";
import { test } from "node:test";
import { APPLICATION, CAUSE, SYMPTOM, TASK } from "../../learn/exercises/src/drills/schemas.ts";
import { LAB_SCHEMA } from "../../learn/exercises/src/labs/schema.ts";
import { readConfigFile } from "../../packages/api/src/custom/config-file.ts";
import { toOpenApiSchema } from "../../packages/api/src/custom/file-format.ts";
import { glob, readText } from "../lib/repository.ts";

const FORMATS = {
  "learn/labs/*/lab.yaml": LAB_SCHEMA,
  "learn/drills/app/app.yaml": APPLICATION,
  "learn/drills/symptoms/*.yaml": SYMPTOM,
  "learn/drills/causes/*/*.yaml": CAUSE,
  "learn/drills/tasks/*.yaml": TASK,
};

test("zod neither rejects nor changes a lab or drill that the playground reads without it", () => {
  for (const [pattern, schema] of Object.entries(FORMATS)) {
    const paths = glob(pattern);
    assert.notEqual(paths.length, 0, pattern);

    for (const path of paths) {
      const document = readConfigFile(readText(path), toOpenApiSchema(schema), path);
      assert.deepEqual(schema.parse(document), document, path);
    }
  }
});
