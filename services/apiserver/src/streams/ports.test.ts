import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePorts } from "./ports.ts";

test("ports are parsed as upstream does", () => {
  const table: [query: string, ports: number[] | string][] = [
    ["ports=80&ports=443", [80, 443]],
    ["ports=80,81", [80, 81]],
    ["", 'query parameter "ports" is required'],
    ["ports=http", 'unable to parse "http" as a port'],
    ["ports=0", 'port "0" must be > 0'],
    ["ports=65536", 'unable to parse "65536" as a port'],
  ];
  for (const [query, ports] of table) {
    const read = () => parsePorts(new URLSearchParams(query));
    if (typeof ports === "string") {
      assert.throws(read, { message: ports });
    } else {
      assert.deepEqual(read(), ports);
    }
  }
});
