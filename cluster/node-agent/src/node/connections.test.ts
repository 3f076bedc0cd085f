import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";

const canTest =
  process.getuid?.() === 0 && spawnSync("unshare", ["--net", "nft", "list", "tables"]).status === 0;
const skip = canTest ? false : "needs root, nft and network namespaces";

/** Closes a connection while all packets are lost, and prints its state before and afterward. */
const SCRIPT = `
import { execSync } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { forgetConnections } from "./connections.ts";

const shell = (command) => execSync(command, { encoding: "utf8" });
const observe = () => shell("ss -Htn state fin-wait-1 | wc -l; cat /proc/sys/net/ipv4/tcp_orphan_retries");

await once(net.createServer().listen(7000), "listening");
const socket = net.connect(7000, "127.0.0.1");
await once(socket, "connect");
shell("nft 'table ip cut { chain input { type filter hook input priority 0; drop; }; }'");
await once(socket.destroy(), "close");

const before = observe();
await forgetConnections(systemClock);
console.log(JSON.stringify([before, observe()]));
process.exit();`;

/** Without CONFIG_INET_DIAG_DESTROY, `ss --kill` only lists the connections. */
const WITHOUT_KILL = `
mount -t tmpfs none /mnt
printf '#!/bin/sh\\n[ "$1" != --kill ] || shift\\nexec %s "$@"\\n' "$(command -v ss)" >/mnt/ss
chmod +x /mnt/ss
PATH=/mnt:$PATH`;

test("closing connections are forgotten on a kernel that can't kill sockets", {
  skip,
}, async () => {
  const script = `${WITHOUT_KILL}\nip link set lo up\nexec "$0" --input-type=module --eval "$1"`;
  const { stdout } = await promisify(execFile)(
    "unshare",
    ["--net", "--mount", "sh", "-ec", script, process.execPath, SCRIPT],
    { cwd: import.meta.dirname },
  );
  assert.deepEqual(JSON.parse(stdout), ["1\n0\n", "0\n0\n"]);
});
