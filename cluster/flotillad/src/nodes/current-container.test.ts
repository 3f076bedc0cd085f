import assert from "node:assert/strict";
import { test } from "node:test";
import { dockerProblem } from "./current-container.ts";
import type { Docker, OwnContainer } from "./docker.ts";

const ID = "4f".repeat(32);
const MOUNTS = `871 860 254:0 /var/lib/docker/containers/${ID}/resolv.conf /etc/resolv.conf rw,relatime - ext4 /dev/vda rw\n`;
const FOLDER = "/var/lib/docker/volumes/flotilla-compose/_data";
const volume = { Source: FOLDER, Destination: FOLDER };

const problem = (own: OwnContainer | undefined, mounts = MOUNTS) => {
  const container = async (id: string) => (id === ID ? own : undefined);
  return dockerProblem({ container } as Partial<Docker> as Docker, mounts, `${FOLDER}/flotilla`);
};

test("Docker runs the pods of a flotillad in a container only if it has the same processes and files", async () => {
  assert.equal(await problem({ HostConfig: { PidMode: "host" }, Mounts: [volume] }), undefined);
  assert.match((await problem({ HostConfig: { PidMode: "" }, Mounts: [volume] }))!, /pods-in-docker/);
  const elsewhere = { Source: FOLDER, Destination: "/var/lib/flotilla" };
  assert.match((await problem({ HostConfig: { PidMode: "host" }, Mounts: [elsewhere] }))!, /pods-in-docker/);
});

test("the container of another engine is none that this one could help", async () => {
  assert.match((await problem(undefined))!, /pods-in-docker/);
});

test("outside of containers there is no problem", async () => {
  assert.equal(await problem(undefined, "27 1 254:0 / / rw,relatime - ext4 /dev/vda rw\n"), undefined);
});
