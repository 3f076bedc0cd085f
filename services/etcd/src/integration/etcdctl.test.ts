import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { hasRealEtcd } from "../testing/processes.ts";
import { check, hasEtcdctl } from "./transcript.ts";

// UPDATE_TESTDATA=1 rewrites the golden files. Review the diff before you commit it. If upstream
// etcd is installed, its output must be the same.
const dir = join(dirname(dirname(dirname(fileURLToPath(import.meta.url)))), "testdata");
const only = process.env["TRANSCRIPT"];
const skip = hasEtcdctl() ? false : "needs etcd";

// Sessions mostly wait for processes to start and for leases to expire, so some of them run
// concurrently.
describe("sessions with the real etcdctl", { concurrency: 4, skip }, () => {
  for (const name of readdirSync(dir).filter(
    (n) => n.endsWith(".txt") && (!only || n.startsWith(only)),
  )) {
    test(name, () => check(join(dir, name), hasRealEtcd()));
  }
});
