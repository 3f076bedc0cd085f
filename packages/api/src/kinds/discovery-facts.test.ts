/**
 * Compares discovery and Table columns with the responses of kube-apiserver 1.36, recorded in
 * testdata/resources.json.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { builtinDefinitions } from "../definitions.ts";

interface Fact {
  /** "apps/v1 deployments/scale" */
  resource: string;
  /** Group and version of the kind, if they differ from those of the resource. */
  groupVersion?: string;
  kind: string;
  namespaced?: boolean;
  shortNames?: string[];
  categories?: string[];
  verbs: string[];
  columns?: [name: string, type: string, format: string, priority: number][];
}

const definitions = builtinDefinitions();
const facts: Fact[] = JSON.parse(
  readFileSync(new URL("../../testdata/resources.json", import.meta.url), "utf8"),
);

for (const { resource: full, kind, verbs, ...fact } of facts) {
  const [groupVersion = "", name = ""] = full.split(" ");
  const [resource = "", subresource] = name.split("/");
  test(full, () => {
    const def = definitions.find(
      groupVersion.split("/").at(-2) ?? "",
      groupVersion.split("/").at(-1)!,
      resource,
    );
    assert.ok(def, "is not served");

    if (subresource !== undefined) {
      const sub = def.subresources.find(({ name }) => name === subresource);
      assert.deepEqual([sub?.kind, [...(sub?.verbs ?? [])].sort()], [kind, verbs]);
      if (fact.groupVersion) assert.equal(`${sub!.group}/${sub!.version}`, fact.groupVersion);
      return;
    }

    const { shortNames = [], categories = [], columns } = fact;
    assert.deepEqual(
      [def.kind, def.namespaced, def.shortNames, def.categories, [...def.verbs].sort()],
      [kind, fact.namespaced, shortNames, categories, verbs],
    );
    const ours = def.columns.map(({ name, type, format = "", priority = 0 }) => [
      name,
      type,
      format,
      priority,
    ]);
    if (columns) assert.deepEqual(ours, columns);
  });
}

test("all kinds except metrics exist in Kubernetes 1.36", () => {
  const known = new Set(facts.map(({ resource }) => resource));
  const others = definitions
    .all()
    .filter(
      ({ group, version, resource }) =>
        !known.has(`${group === "" ? "" : `${group}/`}${version} ${resource}`),
    );
  assert.deepEqual(new Set(others.map(({ group }) => group)), new Set(["metrics.k8s.io"]));
});
