// Requires: linux
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { linkSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { packTar } from "modern-tar";
import { readTar, type TarEntry, writeTar } from "./tar.ts";

const LONG = `${"long/".repeat(60)}ñ`;
const entry = (name: string, text = "", more: Partial<TarEntry> = {}): TarEntry => ({
  name,
  type: "file",
  mode: 0o644,
  content: new TextEncoder().encode(text),
  ...more,
});
const ENTRIES = [
  entry("a", "one\n"),
  entry("d/", "", { type: "directory", mode: 0o755 }),
  entry("d/ñ", "x".repeat(5000), { mode: 0o755 }),
  entry(LONG, "deep"),
  entry("empty"),
  entry("link", "", { type: "symlink", target: "a", mode: 0o777 }),
];

function temporaryDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-tar-"));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

test("archives are exchanged with the real tar in both directions", async (t) => {
  const archive = await writeTar(ENTRIES);
  assert.deepEqual(await readTar(archive), ENTRIES);
  const cwd = temporaryDirectory(t);
  execFileSync("tar", ["xmf", "-"], { cwd, input: archive });
  assert.equal(readFileSync(join(cwd, LONG), "utf8"), "deep");
  assert.equal(readFileSync(join(cwd, "link"), "utf8"), "one\n");
  writeFileSync(join(cwd, "a"), "two\n");
  for (const format of ["gnu", "posix", "ustar"]) {
    const long = format === "ustar" ? [] : [LONG];
    const read = await readTar(
      execFileSync("tar", ["cf", "-", `--format=${format}`, "a", "d", "link", ...long], { cwd }),
    );
    assert.deepEqual(
      read.map(({ name, type }) => `${type} ${name}`),
      ["file a", "directory d/", "file d/ñ", "symlink link", ...long.map((name) => `file ${name}`)],
    );
    assert.equal(new TextDecoder().decode(read[0]?.content), "two\n");
  }
});

test("a hard link has the content of its target", async (t) => {
  const cwd = temporaryDirectory(t);
  writeFileSync(join(cwd, "a"), "shared");
  linkSync(join(cwd, "a"), join(cwd, "b"));
  const archive = execFileSync("tar", ["cf", "-", "--format=ustar", "a", "b"], { cwd });
  const files = (await readTar(archive)).map(
    ({ name, type, content }) => `${type} ${name} ${new TextDecoder().decode(content)}`,
  );
  assert.deepEqual(files, ["file a shared", "file b shared"]);
  await assert.rejects(
    readTar(archive.subarray(1024)),
    /hard link "b" refers to a file that is not in the archive/,
  );
});

test("hard links can't expand an archive without limit", async () => {
  const file = { header: { name: "a", size: 8 << 20 }, body: new Uint8Array(8 << 20) };
  const links = Array.from({ length: 513 }, (_, i) => ({
    header: { name: `${i}`, size: 0, type: "link" as const, linkname: "a" },
  }));
  await assert.rejects(readTar(await packTar([file, ...links])), /more than 4 GiB/);
});

test("a truncated archive is an error", async () => {
  await assert.rejects(readTar((await writeTar(ENTRIES)).subarray(0, 3000)), /truncated/);
});

test("a negative size is an error, in octal and in base 256", async () => {
  const SIZE = 124;
  const CHECKSUM = 148;
  for (const size of [
    Buffer.from("-0000001000\0"),
    Buffer.from("fffffffffffffffffffffe00", "hex"),
  ]) {
    const archive = Buffer.from(await writeTar([entry("a")]));
    archive.set(size, SIZE);
    archive.write(" ".repeat(8), CHECKSUM);
    const checksum = archive.subarray(0, 512).reduce((sum, byte) => sum + byte, 0);
    archive.write(`${checksum.toString(8).padStart(6, "0")}\0`, CHECKSUM);
    await assert.rejects(readTar(archive), /Invalid tar number|Negative tar entry size/);
  }
});
