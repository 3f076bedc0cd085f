// Requires: linux, busybox
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { capture } from "@flotilla/process/command.ts";
import { writeRootfs } from "./rootfs.ts";

test("an image's wget honors its timeout, however BusyBox was built", async (t) => {
  using root = mkdtempDisposableSync(join(tmpdir(), "flotilla-rootfs-"));
  await writeRootfs(root.path, [], process.env["PATH"] ?? "");
  const server = createServer((request, response) => {
    if (request.url !== "/silent") response.end(request.headers["x-word"]);
  });
  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");

  const bin = join(root.path, "bin");
  const wget = async (path: string, ...args: string[]) => {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
    const argv = [join(bin, "wget"), "-O-", "--header", "X-Word: a b", ...args, url];
    const { code, stdout, stderr } = await capture(argv, { env: { PATH: bin } });
    return [code, `${stdout}${stderr}`];
  };

  for (const args of [["-q"], ["-q", "-T", "60"], ["-qT", "60"], ["-q", "--timeout=60"]]) {
    assert.deepEqual(await wget("/", ...args), [0, "a b"], args.join(" "));
  }
  assert.deepEqual(await wget("/silent", "-q", "-T1"), [1, "wget: download timed out\n"]);
});
