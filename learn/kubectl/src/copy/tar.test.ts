import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { joined, packTar, readTar, type TarEntry } from "./tar.ts";

const LONG = `${"long/".repeat(30)}ñ`;
const entry = (name: string, text = "", more: Partial<TarEntry> = {}): TarEntry => ({
  ...{ name, kind: "file", mode: 0o644, content: new TextEncoder().encode(text), target: "" },
  ...more,
});
const ENTRIES = [
  entry("a", "one\n"),
  entry("d", "", { kind: "folder", mode: 0o755 }),
  entry("d/ñ", "x".repeat(5000), { mode: 0o755 }),
  entry(LONG, "deep"),
  entry("empty"),
  entry("link", "", { kind: "link", target: "a", mode: 0o777 }),
];
const plain = (entries: Iterable<TarEntry>) =>
  [...entries].map(({ content, name, ...rest }) => ({ ...rest, name: name.replace(/\/$/, ""), text: Buffer.from(content).toString() }));

test("what is packed can be read again, also by the real tar", () => {
  const archive = joined([...packTar(ENTRIES)]);
  assert.deepEqual(plain(readTar(archive)), plain(ENTRIES));
  const folder = mkdtempSync(join(tmpdir(), "flotilla-tar-"));
  try {
    execFileSync("tar", ["xf", "-"], { cwd: folder, input: archive });
    assert.equal(readFileSync(join(folder, LONG), "utf8"), "deep");
    assert.equal(readFileSync(join(folder, "link"), "utf8"), "one\n");
    writeFileSync(join(folder, "a"), "two\n");
    for (const format of ["gnu", "posix", "ustar"]) {
      const names = format === "ustar" ? ["a", "d", "link"] : ["a", "d", "link", LONG];
      const packed = execFileSync("tar", ["cf", "-", `--format=${format}`, ...names], { cwd: folder });
      const read = plain(readTar(packed));
      assert.deepEqual(
        read.map(({ name, kind }) => `${kind} ${name}`),
        ["file a", "folder d", "file d/ñ", "link link", ...(format === "ustar" ? [] : [`file ${LONG}`])],
      );
      assert.equal(read[0]!.text, "two\n");
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("an archive that ends too early is an error", () => {
  const archive = joined([...packTar(ENTRIES)]);
  assert.throws(() => [...readTar(archive.subarray(0, 3000))], /unexpected EOF/);
});
