/** Streaming lists (WatchList, KEP-3157). client-go informers use them by default since 1.35. */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Harness } from "./harness.ts";
import { Rest, type WatchedEvent } from "./rest.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
const STREAM =
  "watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";

describe("streaming lists", () => {
  const harness = new Harness();
  let rest: Rest;
  before(async () => {
    await harness.start(1);
    rest = new Rest(harness);
    for (const name of ["a", "b"]) await rest.call("POST", PATH, { metadata: { name } });
  });
  after(() => {
    rest.close();
    harness.stop();
  });

  const isInitialEventsEnd = ({ type, object }: WatchedEvent) =>
    type === "BOOKMARK" && object.metadata.annotations?.["k8s.io/initial-events-end"] === "true";

  test("every object is sent as ADDED, followed by a bookmark that marks the end of the list, and then by changes", async () => {
    let changed = false;
    const { events } = await rest.watch(`${PATH}?${STREAM}`, (seen) => {
      if (seen.some(isInitialEventsEnd) && !changed) {
        changed = true;
        void rest.call(
          "PATCH",
          `${PATH}/a`,
          { data: { n: "1" } },
          { headers: { "content-type": "application/merge-patch+json" } },
        );
      }
      return seen.length >= 4;
    });
    assert.deepEqual(
      events.map((event) =>
        isInitialEventsEnd(event) ? "end" : `${event.type} ${event.object.metadata.name}`,
      ),
      ["ADDED a", "ADDED b", "end", "MODIFIED a"],
    );
    const [first, , bookmark, last] = events.map(({ object }) =>
      Number(object.metadata.resourceVersion),
    );
    assert.ok(first! <= bookmark! && bookmark! < last!, "versions grow, as numbers");
  });

  test("a watch from resourceVersion 0 gets the same bookmark if it allows bookmarks", async () => {
    const { events } = await rest.watch(
      `${PATH}?watch=true&resourceVersion=0&allowWatchBookmarks=true`,
      (seen) => seen.length >= 3,
    );
    assert.ok(isInitialEventsEnd(events[2]!));
  });

  test("in a Table the bookmark's row has the annotation, even for clients that request rows without objects", async () => {
    const tableHeaders = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
    const { events } = await rest.watch(
      `${PATH}?${STREAM}&includeObject=None`,
      (seen) => seen.length >= 3,
      0,
      tableHeaders,
    );
    const rows = events.map(({ object }) => object.rows[0].object);
    assert.deepEqual(
      [rows[0], rows[2].metadata.annotations],
      [null, { "k8s.io/initial-events-end": "true" }],
    );
  });

  const NOT_OLDER =
    "resourceVersionMatch: Forbidden: sendInitialEvents requires setting resourceVersionMatch to NotOlderThan";
  const UNSUPPORTED =
    'resourceVersionMatch: Unsupported value: "Exact": supported values: "NotOlderThan"';
  for (const [query, problem] of [
    ["watch=true&sendInitialEvents=true", NOT_OLDER],
    [
      "watch=true&sendInitialEvents=true&resourceVersionMatch=Exact",
      `[${NOT_OLDER}, ${UNSUPPORTED}]`,
    ],
    [
      "watch=true&resourceVersionMatch=NotOlderThan",
      "resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided",
    ],
    [
      "sendInitialEvents=true",
      "sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list",
    ],
  ] as const) {
    test(`${query} is rejected`, async () => {
      const { status, body } = await rest.call("GET", `${PATH}?${query}`);
      assert.deepEqual(
        [status, body.message],
        [422, `ListOptions.meta.k8s.io "" is invalid: ${problem}`],
      );
    });
  }
});
