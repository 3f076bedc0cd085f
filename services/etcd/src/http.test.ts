import assert from "node:assert/strict";
import { createServer } from "node:http";
import { test } from "node:test";
import { listenOn } from "@flotilla/process";
import { type HttpPorts, httpApi } from "./http.ts";

test("a request target that is no URL gets status 400 instead of crashing the member", async (t) => {
  // The request is refused before the member is asked for anything.
  const server = await listenOn(createServer(httpApi({} as HttpPorts)), "127.0.0.1", 0);
  t.after(() => server.close());
  const response = await fetch(`http://127.0.0.1:${server.port}//`);
  assert.deepEqual([response.status, await response.text()], [400, "400 Bad Request\n"]);
});
