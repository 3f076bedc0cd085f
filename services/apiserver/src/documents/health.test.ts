import assert from "node:assert/strict";
import { test } from "node:test";
import type { ApiError } from "@flotilla/api";
import { type HealthCheck, healthReply } from "./health.ts";

const check = (name: string, fault?: string): HealthCheck => ({
  name,
  on: ["readyz"],
  check: () => fault,
});
const HEALTHY = [check("ping"), check("poststarthook/a")];
const UNHEALTHY = [check("ping"), check("etcd", "no response")];

const CASES: [path: string, checks: HealthCheck[], query: string, expected: string][] = [
  ["/readyz", HEALTHY, "", "200 ok"],
  ["/readyz", HEALTHY, "verbose", "200 [+]ping ok\n[+]poststarthook/a ok\nreadyz check passed\n"],
  [
    "/readyz",
    UNHEALTHY,
    "",
    "500 [+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed\n",
  ],
  ["/readyz", UNHEALTHY, "exclude=etcd", "200 ok"],
  [
    "/readyz",
    UNHEALTHY,
    "exclude=etcd&verbose",
    "200 [+]ping ok\n[+]etcd excluded: ok\nreadyz check passed\n",
  ],
  [
    "/readyz",
    HEALTHY,
    "exclude=x&verbose",
    '200 [+]ping ok\n[+]poststarthook/a ok\nwarn: some health checks cannot be excluded: no matches for "x"\nreadyz check passed\n',
  ],
  ["/readyz/poststarthook/a", HEALTHY, "", "200 ok"],
  ["/readyz/etcd", UNHEALTHY, "", "500 internal server error: no response\n"],
  ["/readyz/nope", HEALTHY, "", "404"],
  ["/healthz", UNHEALTHY, "", "200 ok"],
];
for (const [path, checks, query, expected] of CASES) {
  test(`${path}?${query}`, () => {
    let reported: string;
    try {
      const reply = healthReply(path, checks, new URLSearchParams(query));
      reported = reply.type === "document" ? `${reply.code} ${reply.body}` : reply.type;
    } catch (error) {
      reported = String((error as ApiError).status.code);
    }
    assert.equal(reported, expected);
  });
}
