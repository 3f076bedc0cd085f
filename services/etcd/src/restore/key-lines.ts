import { parseKeyLines } from "@flotilla/rpc/etcd/key-lines";
import { StateMachine } from "../node/state-machine.ts";

/**
 * Creates a state machine from keys in JSON lines. They have no history, so it is compacted at the
 * revision of the newest key.
 * @throws Error that names the first invalid line
 */
export function importKeyLines(data: Buffer, minTtlSeconds: number): StateMachine {
  const stateMachine = new StateMachine(minTtlSeconds);
  const { store, lessor } = stateMachine;
  let revision = 1;
  for (const [sub, line] of parseKeyLines(data).entries()) {
    const { createRevision: create, modRevision: mod, version, lease } = line;
    const key = line.key.toString("latin1");
    if (lease !== "0" && !lessor.has(lease)) {
      lessor.import(lease, Math.max(minTtlSeconds, line.ttlSeconds));
    }
    lessor.attach(lease, key);
    store.import({ key, value: line.value.toString("latin1"), create, mod, sub, version, lease });
    revision = Math.max(revision, mod);
  }
  store.finishImport(revision, revision);
  return stateMachine;
}
