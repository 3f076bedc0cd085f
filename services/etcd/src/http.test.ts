import assert from "node:assert/strict";
import { createServer } from "node:http";
import { test } from "node:test";
import { listenOn } from "@flotilla/process";
import { type HttpDeps, httpApi } from "./http.ts";

test("a request target that is not a URL gets status 400 instead of crashing the member", async (t) => {
  // The request is rejected before any dependency is used.
  const server = await listenOn(createServer(httpApi({} as HttpDeps)), "127.0.0.1", 0);
  t.after(() => server.close());
  const response = await fetch(`http://127.0.0.1:${server.port}//`);
  assert.deepEqual([response.status, await response.text()], [400, "400 Bad Request\n"]);
});
