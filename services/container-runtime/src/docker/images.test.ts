import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { AuthConfig } from "@flotilla/cri/messages.ts";
import { FakeClock } from "@flotilla/testing";
import type { DockerContext } from "./context.ts";
import { createImages } from "./images.ts";

test("the daemon gets the credentials of the pod, or else those of docker login", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "docker-login-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const dockerConfigFile = join(directory, "config.json");
  const auth = Buffer.from("me:a:b").toString("base64");
  writeFileSync(dockerConfigFile, JSON.stringify({ auths: { "private.example": { auth } } }));

  const sent: unknown[] = [];
  const pull = async (
    _name: string,
    { authconfig }: { authconfig?: { username: string; password: string } },
  ) => {
    sent.push(authconfig && `${authconfig.username} ${authconfig.password}`);
    throw new Error("no such image");
  };
  // Only these fields are used by a pull that fails.
  const context = {
    docker: { pull },
    clock: new FakeClock(),
    pulls: { dockerConfigFile },
  } as unknown as DockerContext;
  const images = createImages(context);

  for (const [name, given] of [
    ["private.example/web:1", undefined],
    ["private.example/web:1", AuthConfig.create({ username: "pod", password: "c" })],
    ["public.example/web:1", undefined],
  ] as const) {
    await assert.rejects(images.pull(name, given, new AbortController().signal), /no such image/);
  }
  assert.deepEqual(sent, ["me a:b", "pod c", undefined]);
});

test("Docker's images are listed as pinned, so that the kubelet's image garbage collection skips them", async () => {
  const docker = { listImages: async () => [{ Id: "sha256:1", RepoTags: ["mine:1"], Size: 1 }] };
  const [image] = await createImages({ docker } as never).list("");
  assert.equal(image!.pinned, true);
});

test("the status of an image says that it is pinned, as the list does", async () => {
  const inspect = async () => ({ Id: "sha256:1", RepoTags: ["mine:1"], Size: 1 });
  const context = { docker: { getImage: () => ({ inspect }) }, clock: new FakeClock() };
  const image = await createImages(context as never).status("mine:1");
  assert.equal(image!.pinned, true);
});
