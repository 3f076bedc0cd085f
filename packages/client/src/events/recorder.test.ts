import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError, Events, type Pod, Pods } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { FakeApiClient } from "../fake/index.ts";
import { createEventRecorder } from "./recorder.ts";

function setup() {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const recorder = createEventRecorder(
    { client: api, clock, log: silentLogger },
    { component: "test" },
  );
  const [pod] = api.seed<Pod>(Pods, { metadata: { name: "a", namespace: "ns" } } as Pod);
  const events = () =>
    api.all(Events).map((e) => [e.involvedObject.name, e.reason, e.message, e.count]);
  return { clock, api, recorder, pod: pod!, events };
}

test("repeated reports raise the count, other messages become other events", async () => {
  const { clock, recorder, pod, events, api } = setup();
  for (const message of ["x", "x", "y", "x"]) recorder.event(pod, "Normal", "Made", message);
  await clock.advanceAsync(0);
  await recorder.flush();
  assert.deepEqual(events(), [
    ["a", "Made", "x", 3],
    ["a", "Made", "y", 1],
  ]);
  assert.equal(api.all(Events)[0]!.metadata.namespace, "ns");
});

test("many different messages are combined into one event, and a flood is dropped", async () => {
  const { recorder, pod, events } = setup();
  for (let i = 0; i < 40; i++) recorder.event(pod, "Normal", "Made", `m${i}`);
  await recorder.flush();
  assert.equal(events().length, 10);
  assert.deepEqual(events().at(-1), ["a", "Made", "(combined from similar events): m24", 16]);
  recorder.event(pod, "Warning", "Other", "a warning has a limit of its own");
  await recorder.flush();
  assert.equal(events().length, 11);
});

test("an event is retried during an outage, but not after it is rejected", async () => {
  const { clock, api, recorder, pod, events } = setup();
  const endOutage = api.react("create", "events", () => {
    throw apiError("ServiceUnavailable", "down");
  });
  recorder.event(pod, "Normal", "A", "a");
  await clock.advanceAsync(3_000);
  endOutage();
  await clock.advanceAsync(2_000);
  assert.equal(events().length, 1);
  api.react("create", "events", () => {
    throw apiError("Forbidden", "namespace is being terminated");
  });
  recorder.event(pod, "Normal", "B", "b");
  await recorder.flush();
  assert.equal(events().length, 1);
});

test("two recorders report on one object at the same time, and neither event is lost", async () => {
  const { clock, api, recorder, pod, events } = setup();
  const other = createEventRecorder(
    { client: api, clock, log: silentLogger },
    { component: "other" },
  );
  recorder.event(pod, "Normal", "A", "a");
  other.event(pod, "Normal", "B", "b");
  await Promise.all([recorder.flush(), other.flush()]);
  assert.equal(events().length, 2);
});

test("two processes choose the same name for an event, and neither event is lost", async () => {
  const { api, recorder, pod, events } = setup();
  const otherClock = new FakeClock();
  const other = createEventRecorder(
    { client: api, clock: otherClock, log: silentLogger },
    { component: "other" },
  );
  recorder.event(pod, "Normal", "A", "a");
  other.event(pod, "Normal", "B", "b");
  await Promise.all([recorder.flush(), other.flush()]);
  assert.equal(events().length, 2);
});

test("an event with details has the fields of events.k8s.io, and a message of at most 1024 bytes", async () => {
  const { recorder, pod, api } = setup();
  for (let i = 0; i < 2; i++) {
    recorder.event(pod, "Normal", "Preempted", "€".repeat(500), {
      action: "Preempting",
      related: pod,
    });
  }
  await recorder.flush();
  const { action, related, reportingInstance, eventTime, message, count } = api.all(Events)[0]!;
  assert.deepEqual(
    [action, related?.name, reportingInstance, count],
    ["Preempting", "a", "test", 2],
  );
  assert.match(eventTime!, /\.\d{6}Z$/);
  assert.equal(message, `${"€".repeat(340)} ...`);
});

test("events about different objects are written concurrently, and those about one object in order", async () => {
  const { clock, api, recorder, pod } = setup();
  const attempts: string[] = [];
  api.react("create", "events", () => {
    attempts.push("create");
    throw apiError("ServiceUnavailable", "down");
  });
  for (const name of ["b", "c"]) {
    recorder.event({ ...pod, metadata: { ...pod.metadata, name } }, "Normal", "Scheduled", "x");
  }
  for (const reason of ["First", "Second"]) recorder.event(pod, "Normal", reason, "x");
  await clock.advanceAsync(0);
  assert.equal(attempts.length, 3);
});
