import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { withoutValues } from "./secrets.ts";
import { readYaml, writeYaml } from "./yaml-text.ts";

const configMap = (data: object): KubeObject =>
  ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data }) as KubeObject;

test("any value survives a YAML round trip", () => {
  const object = configMap({
    yes: "yes",
    n: "012",
    time: "2026-01-01",
    text: `two\nlines ${"long ".repeat(40)}`,
  });
  assert.deepEqual(readYaml(writeYaml(object)), [object]);
  assert.match(
    writeYaml({ status: {}, ...object } as KubeObject),
    /^apiVersion: v1\nkind: ConfigMap\nmetadata:\n {2}name: a\n/,
  );
});

test("parses multiple documents, empty documents and Lists", () => {
  const text =
    "---\n---\napiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: Pod}\n- {apiVersion: v1, kind: Node}\n---\napiVersion: v1\nkind: Secret\n";
  assert.deepEqual(
    readYaml(text).map(({ kind }) => kind),
    ["Pod", "Node", "Secret"],
  );
  assert.deepEqual(
    (readYaml("{apiVersion: v1, kind: ConfigMap, data: {d: 2026-01-01}}")[0] as any).data,
    { d: "2026-01-01" },
  );
});

test("a syntax error includes its line", () => {
  assert.throws(() => readYaml("apiVersion: v1\nkind: Pod\n  name: a\n"), /line 2, column 7$/);
  assert.throws(() => readYaml("name: a\n"), /needs apiVersion and kind/);
  assert.throws(() => readYaml("# nothing\n"), /no object/);
});

test("hides a Secret's values, also in the last-applied annotation", () => {
  const annotations = {
    "kubectl.kubernetes.io/last-applied-configuration": '{"data":{"password":"aGVsbG8="}}',
    other: "1",
  };
  const secret = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "a", annotations },
    data: { password: "aGVsbG8=" },
  } as KubeObject;
  const text = writeYaml(withoutValues(secret));
  assert.match(text, /password: 5 bytes/);
  assert.doesNotMatch(text, /aGVsbG8/);
  assert.match(text, /other: "1"/);
  const plain = configMap({ password: "aGVsbG8=" });
  assert.equal(withoutValues(plain), plain);
});
