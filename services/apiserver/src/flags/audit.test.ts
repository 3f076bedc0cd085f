import assert from "node:assert/strict";
import { test } from "node:test";
import { parseFlags } from "@flotilla/process";
import { FakeClock } from "@flotilla/testing";
import { AUDIT_FLAGS, auditConfig, withDefaultAudit } from "./audit.ts";

const DAY_MS = 24 * 3_600_000;

test("old audit logs are deleted by default, as since Kubernetes 1.36; 0 disables each limit", async () => {
  const limits = async (...args: string[]) => {
    const { log } = await auditConfig(
      parseFlags(AUDIT_FLAGS, ["--audit-log-path=/a.log", ...args]),
      new FakeClock(),
    );
    return [log!.maxAgeMs / DAY_MS, log!.maxBackups, log!.maxSizeBytes];
  };
  assert.deepEqual(await limits(), [366, 100, 100 * 1024 * 1024]);
  assert.deepEqual(
    await limits("--audit-log-maxage=0", "--audit-log-maxbackup=0", "--audit-log-maxsize=0"),
    [0, 0, 0],
  );
});

test("--default-audit only applies without another audit flag", () => {
  const defaults = "--default-audit=log-path=/a,log-maxsize=4";
  assert.deepEqual(withDefaultAudit([defaults]), ["--audit-log-path=/a", "--audit-log-maxsize=4"]);
  assert.deepEqual(withDefaultAudit(["--audit-log-path=/b", defaults]), [
    "--audit-log-path=/b",
    defaults,
  ]);
});
