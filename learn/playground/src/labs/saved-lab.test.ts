import assert from "node:assert/strict";
import { test } from "node:test";
import type { Classroom, ClassroomUpdate, LabCommand } from "@flotilla/exercises/labs";
import { type Opened, openCluster } from "../dashboard/open.ts";
import { savePlayground } from "../dashboard/save.ts";
import type { SavedCluster } from "../dashboard/saved.ts";
import { labFiles } from "../testing/lab-files.ts";
import { createClassroomOpener, serveLabs } from "./open-labs.ts";
import { NO_STORAGE } from "./storage.ts";

const STEP_MS = 100;
const TIMEOUT_MS = 90_000;
const isReady = ({ playground }: Opened) =>
  playground.observation.live.get("node/worker1")?.ready || undefined;

const open = (saved?: SavedCluster): Opened =>
  openCluster({ scenario: {}, saved, seed: 1, nowMs: Date.UTC(2026, 0, 1), speed: () => 1 });

async function until<T>({ simulator }: Opened, find: () => T | undefined): Promise<T> {
  for (let waitedMs = 0; waitedMs < TIMEOUT_MS; waitedMs += STEP_MS) {
    const found = find();
    if (found !== undefined) return found;
    await simulator.run(STEP_MS, () => {});
  }
  throw new Error(`not after ${TIMEOUT_MS} ms: ${find}`);
}

/** Opens the labs as the dashboard does, in a browser with empty storage. */
function openLabs({ playground }: Opened, byte: number) {
  let classroom: Classroom | undefined;
  let receive = (_text: string) => {};
  const opened = createClassroomOpener(playground, {
    files: async () => labFiles(),
    storage: NO_STORAGE,
    randomKey: () => new Uint8Array(32).fill(byte),
  });

  const socket = {
    bufferedAmount: 0,
    send(text: string) {
      const update = JSON.parse(text) as ClassroomUpdate;
      if ("classroom" in update) classroom = update.classroom;
    },
    on(event: string, listener: (text: string) => void) {
      if (event === "text") receive = listener;
    },
  };
  void serveLabs(opened(), socket, "en");

  return {
    send: (command: LabCommand) => receive(JSON.stringify(command)),
    /** The lab in progress, once this many steps are done. */
    after: (steps: number) => () =>
      classroom?.lab &&
      !classroom.working &&
      classroom.lab.steps.filter(({ result }) => result).length === steps
        ? classroom.lab
        : undefined,
    isOver: () => (classroom && !classroom.lab && !classroom.working ? true : undefined),
  };
}

test("a lab in progress is saved with its cluster, resumes in another browser, and can be finished there", async () => {
  const before = open();
  const { playground } = before;
  await until(before, () => isReady(before));
  const first = openLabs(before, 1);
  await until(before, first.isOver);
  first.send({ action: "start", lab: "leader-election" });
  await until(before, first.after(0));
  const leader = await until(before, () =>
    [...playground.observation.live.table].find(
      ([, entry]) => "term" in entry && entry.role === "leader",
    ),
  );
  first.send({ action: "answer", question: "leader", value: leader[0].slice("member/".length) });
  const lab = await until(before, first.after(1));
  let file: SavedCluster | undefined;
  void savePlayground(playground, 1).then((saved) => (file = saved));
  const saved = JSON.parse(JSON.stringify(await until(before, () => file))) as SavedCluster;

  const after = open(saved);
  const second = openLabs(after, 2);
  assert.deepEqual(await until(after, second.after(1)), lab);
  await until(after, () => isReady(after));
  second.send({ action: "stop" });
  await until(after, second.isOver);
});
