import assert from "node:assert/strict";
import { test } from "node:test";
import { initiatingSite } from "./cross-site.ts";

const getSite = (headers: Record<string, string>, method = "GET") =>
  initiatingSite({ method, headers });
const evil = { "sec-fetch-site": "cross-site", referer: "https://evil.example/a" };

test("navigations and non-browser clients have no initiating site", () => {
  assert.equal(getSite({}), undefined);
  assert.equal(getSite({}, "POST"), undefined);
  assert.equal(
    getSite({ ...evil, "sec-fetch-mode": "navigate", "sec-fetch-dest": "document" }),
    undefined,
  );
});

test("scripts, forms, frames and WebSockets report their initiating site", () => {
  const origin = "https://evil.example:8443";
  assert.equal(getSite({ origin }), "evil.example");
  assert.equal(getSite({ origin }, "POST"), "evil.example");
  assert.equal(getSite({ origin, upgrade: "websocket" }), "evil.example");
  assert.equal(
    getSite({ ...evil, "sec-fetch-mode": "no-cors", "sec-fetch-dest": "script" }),
    "evil.example",
  );
  assert.equal(
    getSite({ ...evil, "sec-fetch-mode": "navigate", "sec-fetch-dest": "iframe" }),
    "evil.example",
  );
  assert.equal(
    getSite({
      "sec-fetch-site": "cross-site",
      "sec-fetch-mode": "no-cors",
      "sec-fetch-dest": "image",
    }),
    "",
  );
  assert.equal(getSite({ origin: "null" }, "POST"), "");
});
