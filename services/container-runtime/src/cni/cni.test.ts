import assert from "node:assert/strict";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { createReply } from "./app.ts";

const dir = mkdtempSync(join(tmpdir(), "cni-program-"));
after(() => rmSync(dir, { recursive: true, force: true }));

const env = {
  CNI_CONTAINERID: "c1",
  CNI_NETNS: "/run/netns/a",
  CNI_IFNAME: "eth0",
  CNI_ARGS: "IgnoreUnknown=1;K8S_POD_NAME=web",
};
const input = JSON.stringify({
  cniVersion: "1.0.0",
  name: "flotilla",
  type: "flotilla",
  confDir: dir,
  binDirs: [dir],
  runtimeConfig: {
    portMappings: [{ HostPort: 8080, ContainerPort: 80, Protocol: "tcp", HostIP: "" }],
  },
});

test("an invocation runs the network's plugins and returns their result", async () => {
  const plugins = [{ type: "probe", capabilities: { portMappings: true } }];
  writeFileSync(
    join(dir, "10.conflist"),
    JSON.stringify({ cniVersion: "0.4.0", name: "n", plugins }),
  );
  const result = '{"cniVersion":"0.4.0","ips":[{"address":"10.0.0.2/24"}]}';
  writeFileSync(
    join(dir, "probe"),
    `#!/bin/sh\ncat > ${dir}/input\necho "$CNI_COMMAND $CNI_NETNS $CNI_ARGS" > ${dir}/call\necho '${result}'\n`,
  );
  chmodSync(join(dir, "probe"), 0o755);

  const { output, exitCode } = await createReply({ ...env, CNI_COMMAND: "ADD" }, input);
  assert.deepEqual(
    [JSON.parse(output), exitCode],
    [{ cniVersion: "1.0.0", ips: [{ address: "10.0.0.2/24" }] }, 0],
  );
  assert.equal(
    readFileSync(join(dir, "call"), "utf8"),
    "ADD /run/netns/a IgnoreUnknown=1;K8S_POD_NAME=web\n",
  );
  const { runtimeConfig } = JSON.parse(readFileSync(join(dir, "input"), "utf8"));
  assert.deepEqual(runtimeConfig.portMappings, [
    { hostPort: 8080, containerPort: 80, protocol: "tcp", hostIP: "" },
  ]);
});

test("an error has the form of the CNI specification", async () => {
  const { output, exitCode } = await createReply({ ...env, CNI_COMMAND: "MOVE" }, input);
  assert.deepEqual(
    [JSON.parse(output), exitCode],
    [{ cniVersion: "1.0.0", code: 100, msg: "unknown CNI_COMMAND: MOVE" }, 1],
  );
});
