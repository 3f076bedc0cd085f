import assert from "node:assert/strict";
import { test } from "node:test";
import { httpTarget } from "./targets.ts";

test("a hook has another User-Agent than a probe", () => {
  assert.match(
    httpTarget({ port: 80 }, { name: "c" }, "10.0.0.1")!.headers["User-Agent"]!,
    /^kube-probe\/1\./,
  );
  assert.match(
    httpTarget({ port: 80 }, { name: "c" }, "10.0.0.1", "lifecycle")!.headers["User-Agent"]!,
    /^kube-lifecycle\/1\./,
  );
});

test("an empty value removes the headers Accept and User-Agent, but no others", () => {
  const httpHeaders = ["accept", "User-Agent", "X-Empty"].map((name) => ({ name, value: "" }));
  assert.deepEqual(httpTarget({ port: 80, httpHeaders }, { name: "c" }, "10.0.0.1")!.headers, {
    Connection: "close",
    "X-Empty": "",
  });
});
