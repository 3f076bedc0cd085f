import assert from "node:assert/strict";
import { test } from "node:test";
import { initiatingSite } from "./cross-site.ts";

const siteOf = (headers: Record<string, string>, method = "GET") =>
  initiatingSite({ method, headers });
const evil = { "sec-fetch-site": "cross-site", referer: "https://evil.example/a" };

test("navigations and non-browser clients have no initiating site", () => {
  assert.equal(siteOf({}), undefined);
  assert.equal(siteOf({}, "POST"), undefined);
  assert.equal(
    siteOf({ ...evil, "sec-fetch-mode": "navigate", "sec-fetch-dest": "document" }),
    undefined,
  );
});

test("scripts, forms, frames and WebSockets report their initiating site", () => {
  const origin = "https://evil.example:8443";
  assert.equal(siteOf({ origin }), "evil.example");
  assert.equal(siteOf({ origin }, "POST"), "evil.example");
  assert.equal(siteOf({ origin, upgrade: "websocket" }), "evil.example");
  assert.equal(
    siteOf({ ...evil, "sec-fetch-mode": "no-cors", "sec-fetch-dest": "script" }),
    "evil.example",
  );
  assert.equal(
    siteOf({ ...evil, "sec-fetch-mode": "navigate", "sec-fetch-dest": "iframe" }),
    "evil.example",
  );
  assert.equal(
    siteOf({
      "sec-fetch-site": "cross-site",
      "sec-fetch-mode": "no-cors",
      "sec-fetch-dest": "image",
    }),
    "",
  );
  assert.equal(siteOf({ origin: "null" }, "POST"), "");
});
