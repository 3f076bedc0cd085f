import assert from "node:assert/strict";
import { test } from "node:test";
import { toKubeletLogOptions } from "./logs.ts";

const send = (query: string) =>
  toKubeletLogOptions({
    info: { name: "web" } as never,
    query: new URLSearchParams(query),
  }).toString();

test("the log options of a query are translated to those of the kubelet", () => {
  assert.equal(
    send("follow=true&tailLines=0&limitBytes=3&sinceSeconds=5"),
    "follow=true&tailLines=0&limitBytes=3&sinceSeconds=5",
  );
  assert.equal(
    send("follow=false&timestamps&sinceTime=2020-01-01T00:00:00Z"),
    "timestamps=true&sinceTime=2020-01-01T00%3A00%3A00Z",
  );
  assert.equal(send("stream=Stderr"), "stream=Stderr");
  assert.equal(send("stream=All&tailLines=1"), "tailLines=1");
});

const REFUSED: [query: string, reason: string, message: string | RegExp][] = [
  ["tailLines=x", "BadRequest", 'strconv.ParseInt: parsing "x": invalid syntax'],
  ["sinceTime=yesterday", "BadRequest", /^parsing time "yesterday" as /],
  [
    "tailLines=-1",
    "Invalid",
    'PodLogOptions "web" is invalid: tailLines: Invalid value: -1: must be greater than or equal to 0',
  ],
  [
    "limitBytes=0",
    "Invalid",
    'PodLogOptions "web" is invalid: limitBytes: Invalid value: 0: must be greater than 0',
  ],
  [
    "sinceSeconds=0",
    "Invalid",
    'PodLogOptions "web" is invalid: sinceSeconds: Invalid value: 0: must be greater than 0',
  ],
  [
    "sinceSeconds=1&sinceTime=2020-01-01T00:00:00Z",
    "Invalid",
    /at most one of `sinceTime` or `sinceSeconds` may be specified/,
  ],
  [
    "stream=stdout",
    "Invalid",
    /stream: Unsupported value: "stdout": supported values: "All", "Stdout", "Stderr"/,
  ],
  [
    "stream=Stdout&tailLines=1",
    "Invalid",
    /`tailLines` and specific `stream` are mutually exclusive for now/,
  ],
];
for (const [query, reason, message] of REFUSED) {
  test(`?${query} is rejected`, () => assert.throws(() => send(query), { reason, message }));
}
