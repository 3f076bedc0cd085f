import assert from "node:assert/strict";
import { test } from "node:test";
import { readProxies } from "@flotilla/oci";
import { freePort } from "@flotilla/testing";
import { dialRegistries } from "./registry-access.ts";

test("in a container, a refused connection to localhost explains that this isn't the user's host", async () => {
  const port = await freePort();
  const dial = (isInContainer: boolean) =>
    dialRegistries({ dockerConfig: "", proxies: readProxies({}), isInContainer });

  await assert.rejects(
    dial(true)("localhost", port, false),
    /localhost is Flotilla's container.*cluster's registry/,
  );
  await assert.rejects(dial(false)("127.0.0.1", port, false), { code: "ECONNREFUSED" });
});
