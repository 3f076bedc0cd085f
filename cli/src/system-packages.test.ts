// Requires: linux
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";

/** Installs a missing package as root, with a fake apt-get that records the call. */
function install(
  t: TestContext,
  args: string[],
  env: Record<string, string> = {},
): { ranApt: boolean; printed: string } {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-install-"));
  t.after(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, "apt-get"), `#!/bin/sh\n: > '${dir}/ran'\n`, { mode: 0o755 });
  const script = `
    process.getuid = () => 0;
    const { installSystemPackages } = await import(${JSON.stringify(import.meta.resolve("../bin/system-packages.mjs"))});
    console.log(installSystemPackages(console.log, { absent: () => false }));`;
  writeFileSync(join(dir, "run.mjs"), script);
  const printed = execFileSync(process.execPath, [join(dir, "run.mjs"), ...args], {
    env: { ...env, PATH: dir },
    encoding: "utf8",
  });
  return { ranApt: existsSync(join(dir, "ran")), printed };
}

test("prints which packages are installed, and how to prevent that", (t) => {
  const { ranApt, printed } = install(t, []);
  assert.ok(ranApt);
  assert.match(printed, /Installing .*absent.*--no-install/);
});

test("--no-install and FLOTILLA_NO_INSTALL install nothing, and print the command instead", (t) => {
  for (const { ranApt, printed } of [
    install(t, ["up", "--no-install"]),
    install(t, [], { FLOTILLA_NO_INSTALL: "1" }),
  ]) {
    assert.ok(!ranApt);
    assert.match(printed, /^apt-get install .*absent/);
  }
});
