import assert from "node:assert/strict";
import { test } from "node:test";
import { dockerProblem } from "./current-container.ts";
import type { ContainerInspect, Docker } from "./docker.ts";

const ID = "4f".repeat(32);
const MOUNTS = `871 860 254:0 /var/lib/docker/containers/${ID}/resolv.conf /etc/resolv.conf rw,relatime - ext4 /dev/vda rw\n`;
const DIR = "/var/lib/docker/volumes/flotilla-compose/_data";
const volume = { Source: DIR, Destination: DIR };

const problem = (withMounts: ContainerInspect | undefined, mounts = MOUNTS) => {
  const container = async (id: string) => (id === ID ? withMounts : undefined);
  return dockerProblem({ container } as Partial<Docker> as Docker, mounts, `${DIR}/flotilla`);
};

test("a containerized flotillad can only use Docker if it shares the host's PID namespace and paths", async () => {
  assert.equal(await problem({ HostConfig: { PidMode: "host" }, Mounts: [volume] }), undefined);
  assert.match((await problem({ HostConfig: { PidMode: "" }, Mounts: [volume] }))!, /pods-in-docker/);
  const elsewhere = { Source: DIR, Destination: "/var/lib/flotilla" };
  assert.match((await problem({ HostConfig: { PidMode: "host" }, Mounts: [elsewhere] }))!, /pods-in-docker/);
});

test("a container of another Docker engine is reported as a problem", async () => {
  assert.match((await problem(undefined))!, /pods-in-docker/);
});

test("outside of containers there is no problem", async () => {
  assert.equal(await problem(undefined, "27 1 254:0 / / rw,relatime - ext4 /dev/vda rw\n"), undefined);
});
