import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeUpdate } from "../../../lifecycle.ts";
import { collectCauses, context, getDefinition, make } from "../../testing/causes.ts";

const running = { running: {} };
const ended = (exitCode: number) => ({ terminated: { exitCode } });
const REJECTED = [
  "status.containerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state",
];

const CASES: [what: string, spec: object, container: object, exitCode: number, causes: string[]][] =
  [
    ["a container with restartPolicy Always", { restartPolicy: "Always" }, {}, 0, []],
    ["a failed container with restartPolicy OnFailure", { restartPolicy: "OnFailure" }, {}, 1, []],
    ["a container that has succeeded", { restartPolicy: "OnFailure" }, {}, 0, REJECTED],
    ["a container that is never restarted", { restartPolicy: "Never" }, {}, 1, REJECTED],
    [
      "a container with its own restartPolicy",
      { restartPolicy: "Never" },
      { restartPolicy: "Always" },
      1,
      [],
    ],
  ];
for (const [what, spec, container, exitCode, causes] of CASES) {
  test(`${what} ${causes.length > 0 ? "can't run" : "may run"} again after it has terminated`, () => {
    const pod = (state: object) =>
      make("Pod", {
        spec: { ...spec, containers: [{ name: "c", image: "i", ...container }] },
        status: {
          containerStatuses: [
            { name: "c", image: "i", imageID: "", ready: false, restartCount: 0, state },
          ],
        },
      });

    assert.deepEqual(
      collectCauses(() =>
        beforeUpdate(getDefinition("Pod"), "status", pod(running), pod(ended(exitCode)), context),
      ),
      causes,
    );
    assert.deepEqual(
      collectCauses(() =>
        beforeUpdate(
          getDefinition("Pod"),
          "status",
          pod(ended(exitCode)),
          pod(ended(exitCode)),
          context,
        ),
      ),
      [],
    );
  });
}
