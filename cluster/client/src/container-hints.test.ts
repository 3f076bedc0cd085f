import assert from "node:assert/strict";
import { test } from "node:test";
import {
  containerCommands,
  formatFileHint,
  kubectlCommand,
  replaceHintsForCompose,
} from "./container-hints.ts";

test("outside of the container, hints use docker to open a shell and copy files", () => {
  assert.deepEqual(
    containerCommands(
      { command: "docker compose exec flotilla flotilla", removal: "docker compose down -v" },
      "/a/b",
    ),
    {
      shell: "docker compose exec flotilla bash",
      copy: "docker compose cp flotilla:/a/b .",
    },
  );
  assert.deepEqual(
    containerCommands(
      { command: "docker exec -it 1f2e flotilla", removal: "docker rm -fv 1f2e" },
      "/a/b",
    ),
    {
      shell: "docker exec -it 1f2e bash",
      copy: "docker cp 1f2e:/a/b .",
    },
  );
});

test("hints for users of ./flotilla use it for kubectl, and Compose for the rest", () => {
  const hostEnv = { command: "./flotilla", removal: "docker compose -p shop down -v" };
  assert.equal(kubectlCommand(hostEnv), "./flotilla kubectl");
  assert.equal(kubectlCommand({ ...hostEnv, command: "flotilla" }), "kubectl");
  assert.equal(kubectlCommand({ command: "./flotilla" }), "kubectl");
  assert.deepEqual(containerCommands(hostEnv, "/a"), {
    shell: "docker compose -p shop exec flotilla bash",
    copy: "docker compose -p shop cp flotilla:/a .",
  });
});

test("outside of a pod, hints use kubectl", () => {
  assert.deepEqual(
    containerCommands(
      {
        command: "kubectl exec -it -n lab flotilla-0 -- flotilla",
        removal: "helm uninstall flotilla",
      },
      "/a/b",
    ),
    {
      shell: "kubectl exec -it -n lab flotilla-0 -- bash",
      copy: "kubectl cp lab/flotilla-0:/a/b b",
    },
  );
});

test("there are no hints inside the container, or without one", () => {
  assert.equal(
    containerCommands({ command: "flotilla", removal: "docker compose down -v" }, "/a"),
    undefined,
  );
  assert.equal(containerCommands({ command: "npx flotilla" }, "/a"), undefined);
});

test("a file in the workspace has a path on the host, and any other must be copied", () => {
  const hostEnv = {
    command: "docker compose -p b exec flotilla flotilla",
    removal: "docker compose -p b down -v",
    hostWorkspace: "../shop/",
  };

  assert.equal(
    formatFileHint(hostEnv, "/workspace/reports"),
    "On the host, /workspace/reports is ../shop/reports\n",
  );
  assert.match(
    formatFileHint(hostEnv, "/workspace2"),
    /docker compose -p b cp flotilla:\/workspace2 \.$/m,
  );
  assert.equal(formatFileHint({ command: "./flotilla" }, "/workspace/reports"), "");
});

test("under Compose, no hint creates a second cluster or deletes the only one", () => {
  const replace = (hint: string) =>
    replaceHintsForCompose(`run: ${hint}`, "docker compose down -v");
  assert.match(replace("flotilla up --name drills --workers 3"), /^run: another Compose project/);
  assert.match(replace("flotilla up --name fleet --federation"), /^run: docker run/);
  assert.equal(replace("flotilla down --name flotilla"), "run: docker compose down -v");

  for (const hint of ["flotilla up --name flotilla", "flotilla down --name check-4wq2z"]) {
    assert.equal(replace(hint), `run: ${hint}`);
  }
  assert.equal(replaceHintsForCompose("run: flotilla down", undefined), "run: flotilla down");
});
