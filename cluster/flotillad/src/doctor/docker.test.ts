import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { createDocker } from "@flotilla/supervisor";
import { dockerProblem, inspectDocker } from "./docker.ts";

const ID = "4f".repeat(32);
const IN_CONTAINER = `871 860 254:0 /var/lib/docker/containers/${ID}/resolv.conf /etc/resolv.conf rw,relatime - ext4 /dev/vda rw\n`;

/** Starts a fake Docker 29.0, which only serves API 1.44. Resolves to its endpoint. */
async function fakeDocker(t: TestContext): Promise<string> {
  const responses: Record<string, object | undefined> = {
    "/version": {
      Version: "29.0.0",
      ApiVersion: "1.52",
      MinAPIVersion: "1.44",
      KernelVersion: "6.12",
    },
    "/v1.44/info": {
      OperatingSystem: "Debian",
      CgroupDriver: "systemd",
      SecurityOptions: ["name=cgroupns"],
    },
  };

  const server = createServer(({ url = "" }, response) =>
    response.writeHead(responses[url] ? 200 : 404).end(JSON.stringify(responses[url])),
  );
  const dir = mkdtempSync(join(tmpdir(), "fake-docker-"));
  await once(server.listen(join(dir, "sock")), "listening");
  t.after(() => {
    server.close().closeAllConnections();
    rmSync(dir, { recursive: true });
  });
  return `unix://${dir}/sock`;
}

async function problemAt(endpoint: string, mounts = "", kernel = "6.12"): Promise<string> {
  const facts = await inspectDocker(endpoint, createDocker(endpoint), { kernel, mounts });
  return dockerProblem(facts, true)?.message ?? "";
}

test("Docker 29.0 is usable, unless it runs on another kernel", async (t) => {
  const endpoint = await fakeDocker(t);
  assert.equal(await problemAt(endpoint), "");
  assert.match(await problemAt(endpoint, "", "6.8"), /virtual machine/);
});

test("a missing or remote Docker is a result, not an exception", async () => {
  assert.equal(
    await problemAt("unix:///missing/docker.sock"),
    "Docker is not reachable at unix:///missing/docker.sock",
  );
  assert.match(await problemAt("tcp://192.0.2.1:2376"), /is remote/);
});

test("a flotillad in a container can't use the host's Docker", async (t) => {
  assert.match(await problemAt(await fakeDocker(t), IN_CONTAINER), /doesn't share/);
});
