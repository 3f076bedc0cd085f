// Test helpers that build snapshots from YAML.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { parse } from "yaml";
import { type Explanation, explain } from "../explain.ts";
import { ClusterSnapshot, formatRef } from "../snapshot.ts";

export const NOW_MS = Date.parse("2026-12-01T12:00:00Z");
/** Kinds that count as listed even if they have no objects. */
const LISTED_KINDS = [
  "Pod",
  "Node",
  "Service",
  "Deployment",
  "StatefulSet",
  "StorageClass",
  "PersistentVolumeClaim",
  "Event",
];

/** Reads objects in YAML, which may leave out the namespace "default" and UIDs. */
export function parseSnapshot(yaml: string): ClusterSnapshot {
  const kinds = new Map<string, KubeObject[]>(LISTED_KINDS.map((kind) => [kind, []]));
  for (const source of yaml.split(/^---$/m)) {
    const object = parse(source) as KubeObject;
    const isClusterScoped = [
      "Node",
      "Namespace",
      "StorageClass",
      "APIService",
      "ComponentState",
    ].includes(object.kind!);
    object.metadata = {
      ...(isClusterScoped ? {} : { namespace: "default" }),
      uid: formatRef(object),
      ...object.metadata,
    };
    kinds.set(object.kind!, [...(kinds.get(object.kind!) ?? []), object]);
  }
  return new ClusterSnapshot(kinds, NOW_MS);
}

export const lines = (found: readonly Explanation[], language: "en" | "es" = "en") =>
  found.map(
    ({ about, severity, text, similarCount }) =>
      `${formatRef(about)} ${severity}: ${text[language]}${similarCount ? ` (+${similarCount})` : ""}`,
  );

/** Explains the first object, and compares the sentences. */
export function check(
  title: string,
  yaml: string,
  expected: string[],
  language: "en" | "es" = "en",
): void {
  test(title, () => {
    const snapshot = parseSnapshot(yaml);
    const first = parse(yaml.split(/^---$/m)[0]!) as KubeObject;
    const object = snapshot
      .all({ kind: first.kind } as any)!
      .find((each: any) => each.metadata.name === first.metadata.name);
    assert.deepEqual(lines(explain(object as KubeObject, snapshot), language), expected);
  });
}
