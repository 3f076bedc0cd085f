import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { connectDocker, followProgress, negotiate } from "./api.ts";

/**
 * Starts a fake daemon that, like Docker, refuses requests for versions outside of `versions`.
 * Resolves to its endpoint.
 */
async function fakeDaemon(
  t: TestContext,
  versions: { MinAPIVersion: string; ApiVersion: string },
): Promise<string> {
  const server = createServer(({ url = "" }, response) => {
    const [, version, path] = /^(?:\/v([\d.]+))?([^?]*)/.exec(url) ?? [];
    const reply = (code: number, body: object) =>
      void response.writeHead(code).end(`${JSON.stringify(body)}\n`);
    if (version && (version < versions.MinAPIVersion || version > versions.ApiVersion)) {
      return reply(400, { message: "too old" });
    }
    if (path === "/version") return reply(200, versions);
    reply(
      200,
      path === "/images/create"
        ? { errorDetail: { message: "no matching manifest" } }
        : { version },
    );
  });
  const dir = mkdtempSync(join(tmpdir(), "fake-docker-"));
  await once(server.listen(join(dir, "sock")), "listening");
  t.after(() => {
    server.close().closeAllConnections();
    rmSync(dir, { recursive: true });
  });
  return `unix://${dir}/sock`;
}

test("the client uses an API version that the daemon accepts, also after an upgrade", async (t) => {
  const versions = { MinAPIVersion: "1.24", ApiVersion: "1.51" };
  const endpoint = await fakeDaemon(t, versions);
  const docker = await connectDocker(endpoint);
  assert.deepEqual(await docker.info(), { version: "1.41" });

  Object.assign(versions, { MinAPIVersion: "1.44", ApiVersion: "1.52" });
  await assert.rejects(docker.info(), /too old/);
  await negotiate(docker, endpoint);
  assert.deepEqual(await docker.info(), { version: "1.44" });

  Object.assign(versions, { MinAPIVersion: "1.12", ApiVersion: "1.40" });
  await assert.rejects(connectDocker(endpoint), /it has the API versions 1.12 to 1.40/);
});

test("an error in the middle of a pull is reported", async (t) => {
  const docker = await connectDocker(
    await fakeDaemon(t, { MinAPIVersion: "1.44", ApiVersion: "1.52" }),
  );
  await assert.rejects(followProgress(docker, await docker.pull("web:1")), /no matching manifest/);
});
