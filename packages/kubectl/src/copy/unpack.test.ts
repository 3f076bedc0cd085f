import assert from "node:assert/strict";
import { test } from "node:test";
import type { Files } from "../environment.ts";
import { type TarEntry, writeTar } from "./tar.ts";
import { unpack } from "./unpack.ts";

const entry = (name: string, more: Partial<TarEntry> = {}): TarEntry => ({
  name,
  type: "file",
  mode: 0o644,
  content: new TextEncoder().encode(more.type ? "" : name),
  ...more,
});

/** Returns the paths that were written, and the warnings. */
async function unpacked(
  entries: readonly TarEntry[],
  from: string,
  to: string,
): Promise<{ written: string[]; warnings: string }> {
  const written: string[] = [];
  let warnings = "";
  const files: Files = {
    read: async () => undefined,
    list: async () => undefined,
    write: async (path) => void written.push(path),
    mkdirAll: async () => {},
  };
  await unpack(files, [await writeTar(entries)], {
    from,
    to,
    instead: "tar",
    printErr: (text) => (warnings += text),
  });
  return { written, warnings };
}

test("files from a pod keep their relative paths below the destination", async () => {
  const entries = [
    entry("var/log/", { type: "directory" }),
    entry("var/log/a"),
    entry("var/log/deep/b"),
  ];
  assert.deepEqual(await unpacked(entries, "/var/log", "out"), {
    written: ["out/a", "out/deep/b"],
    warnings: "",
  });
  assert.deepEqual(await unpacked([entry("etc/hosts")], "/etc/hosts", "hosts"), {
    written: ["hosts"],
    warnings: "",
  });
});

test("a malicious archive can't write outside the destination", async () => {
  const { written, warnings } = await unpacked(
    [entry("d/../../x"), entry("d/l", { type: "symlink", target: "/etc" })],
    "d",
    "out",
  );
  assert.deepEqual(written, []);
  assert.match(
    warnings,
    /outside target destination, skipping\n.*skipping symlink: "out\/l" -> "\/etc" \(consider using "tar"\)/,
  );
  await assert.rejects(unpacked([entry("/etc/passwd")], "d", "out"), /tar contents corrupted/);
});
