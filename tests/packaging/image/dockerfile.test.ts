// Builds deploy/Dockerfile without Docker Hub, and uses its image: `npm test -- --suite image`. The
// base images are made from Debian's packages. With KEEP=1, all images stay, and the next run is
// faster.
// Requires: root, docker, mmdebstrap
import assert from "node:assert/strict";
import { once } from "node:events";
import { createReadStream, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import { createCa, issue } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import { FlotillaContainer } from "@flotilla/testcontainers";
import { helm, kubectl } from "@flotilla/testing/clients.ts";
import { ok, ROOT } from "../../support/run.ts";
import { debianImage, nodeImage, skipReason } from "./base-images.ts";
import { copyBuildContext } from "./build-context.ts";

const NAME = "flotilla-image-test";
const DEBIAN = `${NAME}/debian`;
const NODE = `${NAME}/node-base`;
const IMAGE = `${NAME}/flotilla`;

describe("the image of deploy/Dockerfile", { concurrency: 1, skip: skipReason() }, () => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-image-"));
  const context = join(dir, "context");

  const env = { nowMs: systemClock.now(), random: systemRandom };
  const companyCa = createCa("company", env);
  const identity = issue(
    companyCa,
    { subject: { commonName: "downloads" }, altNames: ["127.0.0.1"], usages: ["server"] },
    env,
  );
  /** Serves the files that the Dockerfile downloads, with a certificate of the company's CA. */
  const downloads = createServer(identity, (request, response) => {
    if (/^\/v[\d.]+\/bin\/linux\/amd64\/kubectl$/.test(request.url ?? "")) {
      createReadStream(kubectl()).pipe(response);
    } else if (/^\/helm-v[\d.]+-linux-amd64\.tar\.gz$/.test(request.url ?? "")) {
      createReadStream(join(dir, "helm.tar.gz")).pipe(response);
    } else {
      response.writeHead(404).end();
    }
  });

  before(async () => {
    copyBuildContext(context);
    // This host may be behind a company's proxy itself.
    const hostCas = readFileSync("/etc/ssl/certs/ca-certificates.crt", "utf8");
    writeFileSync(join(context, "company-ca.pem"), companyCa.cert + hostCas);

    await debianImage(DEBIAN, dir);
    await nodeImage(NODE, DEBIAN, dir);
    await ok("tar", [
      "-C",
      dirname(helm()),
      "--transform=s,^,linux-amd64/,",
      "-czf",
      join(dir, "helm.tar.gz"),
      "helm",
    ]);
    await once(downloads.listen(0, "127.0.0.1"), "listening");
  });
  after(async () => {
    downloads.close();
    rmSync(dir, { recursive: true, force: true });
    if (process.env["KEEP"]) return;
    const images = (await ok("docker", ["images", "--format={{.Repository}}", `${NAME}/*`]))
      .trim()
      .split("\n");
    await ok("docker", ["rmi", "--force", ...images]);
  });

  test("it can be built", async (t) => {
    const { port } = downloads.address() as AddressInfo;
    const given = {
      NODE_IMAGE: NODE,
      BASE_IMAGE: DEBIAN,
      KUBECTL_URL: `https://127.0.0.1:${port}`,
      HELM_URL: `https://127.0.0.1:${port}`,
    };
    const args = Object.entries(given).map(([name, value]) => `--build-arg=${name}=${value}`);

    // Each stage is tagged, so that no dangling images are left.
    const stages = [
      ...readFileSync(join(ROOT, "deploy/Dockerfile"), "utf8").matchAll(/^FROM .* AS (\w+)$/gm),
    ].map(([, stage]) => stage!);
    const targets = [
      ...stages.map((stage) => [`--target=${stage}`, `--tag=${NAME}/${stage}`]),
      [`--tag=${IMAGE}`],
    ];
    for (const target of targets) {
      await ok("docker", [
        "build",
        "--network=host",
        ...args,
        ...target,
        "--file=deploy/Dockerfile",
        context,
      ]);
    }

    const listLayers = async (stage: string): Promise<string[]> =>
      JSON.parse(
        await ok("docker", ["inspect", "--format={{json .RootFS.Layers}}", `${NAME}/${stage}`]),
      );
    const nodeDependencies = (await listLayers("node")).at(-2);
    assert.ok(
      nodeDependencies && (await listLayers("bundles")).includes(nodeDependencies),
      "dependencies are installed once",
    );

    const size = Number(await ok("docker", ["image", "inspect", "--format={{.Size}}", IMAGE]));
    t.diagnostic(`it has ${Math.round(size / 1e6)} MB`);
  });

  test("it has the pinned Node.js version and the license notices", async () => {
    const inImage = (command: string, ...args: string[]) =>
      ok("docker", ["run", "--rm", `--entrypoint=${command}`, IMAGE, ...args]);
    assert.equal((await inImage("node", "--version")).trim(), process.version);
    assert.match(
      await inImage("cat", "LICENSE", "THIRD_PARTY_NOTICES.txt"),
      /Apache License.*Node\.js is licensed.*^preact /ms,
    );
  });

  test("it has the company's CA for the nodes", async () => {
    const trusted = await ok("docker", ["run", "--rm", IMAGE, "cat", "/etc/flotilla/ca.crt"]);
    assert.ok(trusted.startsWith(companyCa.cert));
  });

  test("it has the tools for working in the container", async () => {
    const script =
      "helm version && jq --version && git --version && nano --version && bindfs --version && complete -p kubectl";
    await ok("docker", ["run", "--rm", IMAGE, "bash", "-ic", script]);
  });

  test("it runs a cluster, in which labs find the tools that they need", async () => {
    // The container that would clean up comes from Docker Hub.
    process.env["TESTCONTAINERS_RYUK_DISABLED"] = "true";
    const cluster = await new FlotillaContainer(IMAGE).start();
    try {
      const { stdout } = await cluster.exec(["kubectl", "get", "nodes"]);
      assert.match(stdout, /worker1 +Ready/);
      const output = await cluster.flotilla("lab", "test", "dockercoins", "configuration");
      assert.match(output, /✓ dockercoins.*✓ configuration/s);
    } finally {
      await cluster.stop();
    }
  });
});
