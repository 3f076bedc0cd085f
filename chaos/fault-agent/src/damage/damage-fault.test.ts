import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { FileDamage } from "@flotilla/rpc/control";
import { startDamageFault } from "./damage-fault.ts";

const ZEROS = Buffer.alloc(100);
const options = { skip: process.platform !== "linux" && "needs linux" };

function setUp(t: TestContext, ...files: string[]) {
  const dir = realpathSync(mkdtempSync(join(tmpdir(), "damage-")));
  t.after(() => rmSync(dir, { recursive: true }));
  for (const file of files) {
    mkdirSync(join(dir, file, ".."), { recursive: true });
    writeFileSync(join(dir, file), ZEROS);
  }
  const damage = async (fields: Partial<FileDamage>, volume = "volume") => {
    const task = {
      directory: join(dir, volume),
      volumePath: "/data",
      damage: FileDamage.create({ percent: 100, bytes: 1, ...fields }),
    };
    return (await startDamageFault({}, task)).effect();
  };
  return { dir, damage, read: (file: string) => readFileSync(join(dir, file)) };
}

test(
  "corrupt changes exactly as many bytes as it says, and only in matching files",
  options,
  async (t) => {
    const { damage, read } = setUp(t, "volume/wal/1", "volume/other");
    assert.deepEqual(await damage({ path: "/data/wal/*", bytes: 60 }), {
      hits: 1,
      text: "corrupted /data/wal/1 in 60 of 100 bytes",
    });
    assert.equal(read("volume/wal/1").filter((byte) => byte !== 0).length, 60);
    assert.deepEqual(read("volume/other"), ZEROS);
  },
);

test("truncate shortens a percentage of the files, and skips empty ones", options, async (t) => {
  const files = ["volume/a", "volume/b", "volume/c"];
  const { damage, read } = setUp(t, ...files);
  const sizes = () => files.map((file) => read(file).length).sort((a, b) => a - b);
  await damage({ path: "/data/*", truncate: true, bytes: 1000, percent: 50 });
  assert.deepEqual(sizes(), [0, 0, 100]);
  assert.match(
    (await damage({ path: "/data/*", truncate: true, bytes: 30, percent: 1 })).text,
    /^truncated \/data\/. from 100 to 70 bytes$/,
  );
  assert.deepEqual(sizes(), [0, 0, 70]);
});

test("symlinks never lead out of the volume", options, async (t) => {
  const { dir, damage, read } = setUp(t, "outside/secret");
  mkdirSync(join(dir, "volume"));
  symlinkSync(join(dir, "outside/secret"), join(dir, "volume/file"));
  symlinkSync("../outside", join(dir, "volume/directory"));
  await assert.rejects(damage({ path: "**/*" }), /no file with any data matches/);
  await assert.rejects(damage({ path: "**/*" }, "volume/directory"), { code: "ELOOP" });
  assert.deepEqual(read("outside/secret"), ZEROS);
});
