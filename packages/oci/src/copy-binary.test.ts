import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { copyBinary } from "./copy-binary.ts";

/** Returns an ELF file whose second program header names a dynamic loader. It has no libraries. */
function createBinary(loader: string): Buffer {
  const [headerBytes, entryBytes] = [64, 56];
  const path = Buffer.from(`${loader}\0`);
  const headers = Buffer.alloc(headerBytes + 2 * entryBytes);
  headers.write("\x7fELF\x02\x01", "latin1");
  headers.writeBigUInt64LE(BigInt(headerBytes), 32); // e_phoff
  headers.writeUInt16LE(entryBytes, 54); // e_phentsize
  headers.writeUInt16LE(2, 56); // e_phnum

  const entry = headers.subarray(headerBytes + entryBytes);
  entry.writeUInt32LE(3, 0); // p_type is PT_INTERP
  entry.writeBigUInt64LE(BigInt(headers.length), 8); // p_offset
  entry.writeBigUInt64LE(BigInt(path.length), 32); // p_filesz
  return Buffer.concat([headers, path]);
}

test("a binary that needs no library is copied with its dynamic loader", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "copy-binary-"));
  const root = join(directory.path, "root");
  const binary = join(directory.path, "server");
  const loader = join(directory.path, "ld.so");
  mkdirSync(join(root, "bin"), { recursive: true });
  writeFileSync(loader, "the loader");
  writeFileSync(binary, createBinary(loader));

  await copyBinary(root, binary);

  assert.equal(readFileSync(join(root, loader), "utf8"), "the loader");
});

test("a script is copied alone", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "copy-binary-"));
  const root = join(directory.path, "root");
  const script = join(directory.path, "script");
  mkdirSync(join(root, "bin"), { recursive: true });
  writeFileSync(script, "#!/bin/sh\n");

  await copyBinary(root, script);

  assert.deepEqual(readdirSync(root, { recursive: true }), ["bin", "bin/script"]);
});
