import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type Deployment,
  Jobs,
  type KubeObject,
  matchesLabelSelector,
  type Pod,
  type Stored,
} from "@flotilla/api";
import { type EventHandler, Indexer } from "@flotilla/client";
import { controllerKey, keyEvents, keysInNamespace, selfKey } from "./event-keys.ts";

const pod = (name: string, metadata: object = {}) =>
  ({ metadata: { name, namespace: "a", ...metadata } }) as Stored<Pod>;
const ownedBy = (kind: string, name: string, apiVersion = "batch/v1") => ({
  ownerReferences: [{ apiVersion, kind, name, uid: name, controller: true }],
});

/**
 * Creates an event source whose events the test triggers with `emit`, which returns the enqueued
 * keys.
 */
function setup() {
  let handler: EventHandler<Pod> = {};
  const keys: string[] = [];
  const source = {
    subscribe(given: EventHandler<Pod>) {
      handler = given;
      return () => (handler = {});
    },
  };
  const emit = (event: (to: EventHandler<Pod>) => void) => {
    event(handler);
    return keys.splice(0).join(" ");
  };
  return { source, keys, emit };
}

test("an event yields the object's own key, its owner's key, or the keys of all objects that select it", () => {
  const spec = { selector: { matchLabels: { app: "web" } }, template: {} };
  const web = {
    metadata: {
      name: "web",
      namespace: "a",
      uid: "w",
      resourceVersion: "1",
      creationTimestamp: "",
    },
    spec,
  } satisfies Stored<Deployment>;

  const deployments = new Indexer<Deployment>();
  deployments.set(web);
  deployments.set({ ...web, metadata: { ...web.metadata, namespace: "b" } });
  const selecting = keysInNamespace(
    deployments,
    ({ spec }, { metadata }: Pick<KubeObject, "metadata">) =>
      matchesLabelSelector(spec?.selector, metadata.labels),
  );

  for (const [listKeys, metadata, expected] of [
    [selfKey, {}, "a/x"],
    [controllerKey(Jobs), ownedBy("Job", "j"), "a/j"],
    [controllerKey(Jobs), ownedBy("ReplicaSet", "r"), ""],
    [controllerKey(Jobs), ownedBy("Job", "j", "batch.volcano.sh/v1alpha1"), ""],
    [controllerKey(Jobs), {}, ""],
    [selecting, { labels: { app: "web" } }, "a/web"],
    [selecting, { labels: { app: "db" } }, ""],
  ] as const) {
    const { source, keys, emit } = setup();
    keyEvents(source, listKeys, (key) => keys.push(key));
    assert.equal(
      emit((to) => to.add!(pod("x", metadata))),
      expected,
    );
    assert.equal(
      emit((to) => to.delete!(pod("x", metadata))),
      expected,
    );
  }
});

test("a pod that gets another owner concerns both owners, and some kinds of events can be left out", () => {
  const { source, keys, emit } = setup();
  const stop = keyEvents(source, controllerKey(Jobs), (key) => keys.push(key), {
    on: ["update"],
    changed: (now, old) => now.metadata.resourceVersion !== old.metadata.resourceVersion,
  });
  const before = pod("x", { ...ownedBy("Job", "old"), resourceVersion: "1" });
  const after = pod("x", { ...ownedBy("Job", "new") });

  assert.equal(
    emit((to) => to.update!(after, before)),
    "a/old a/new",
  );
  assert.equal(
    emit((to) => to.update!(before, before)),
    "",
  );
  assert.equal(
    emit((to) => to.add?.(before)),
    "",
  );

  stop();
  assert.equal(
    emit((to) => to.update?.(after, before)),
    "",
  );
});

test("an update that leaves the key as it is yields it only once", () => {
  const { source, keys, emit } = setup();
  keyEvents(source, selfKey, (key) => keys.push(key));
  assert.equal(
    emit((to) => to.update!(pod("x", { labels: { a: "b" } }), pod("x"))),
    "a/x",
  );
});
