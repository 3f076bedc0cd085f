// Measures the time that a temporary cluster adds to `flotilla check`: its creation and deletion.
// The reference is `flotilla up` and `flotilla down` of a cluster with the same nodes.
//   npm run bench -- temporary-cluster [RUNS]
import { createContext, readHostEnvironment } from "@flotilla/cli";
import { readSettings } from "@flotilla/cluster-client/settings.ts";
import { createTemporaryCluster } from "@flotilla/cluster-client/temporary-cluster.ts";
import { TestCluster } from "../../support/cluster.ts";
import { medians, round, timedSeconds } from "./measure.ts";

/** The nodes and the proxy mode that `flotilla check` uses. */
const CONFIG = {
  controlPlanes: 1,
  workers: 3,
  flags: { kubeProxy: { "proxy-mode": "nftables" } },
};

interface Lifetime {
  createSeconds: number;
  deleteSeconds: number;
  totalSeconds: number;
}

export default async function temporaryCluster([runs = "3"]: string[]) {
  if (!/^[1-9]\d*$/.test(runs)) throw new Error("usage: npm run bench -- temporary-cluster [RUNS]");

  const temporaryRuns: Lifetime[] = [];
  const ordinaryRuns: Lifetime[] = [];
  for (let i = 0; i < Number(runs); i++) {
    temporaryRuns.push(await measure(createTemporary));
    ordinaryRuns.push(await measure(createOrdinary));
  }

  const temporary = medians(temporaryRuns);
  const ordinary = medians(ordinaryRuns);
  const ratio = round(temporary.totalSeconds / ordinary.totalSeconds);
  return { runs: Number(runs), temporary, ordinary, ratio };
}

/** @param create creates a cluster in the state directory of `user`, and returns its deletion */
async function measure(create: (user: TestCluster) => Promise<AsyncDisposable>): Promise<Lifetime> {
  const user = new TestCluster("bench-temporary");
  try {
    const cleanup = new AsyncDisposableStack();
    const createSeconds = await timedSeconds(async () => cleanup.use(await create(user)));
    const deleteSeconds = await timedSeconds(() => cleanup.disposeAsync());
    return {
      createSeconds: round(createSeconds),
      deleteSeconds: round(deleteSeconds),
      totalSeconds: round(createSeconds + deleteSeconds),
    };
  } finally {
    await user.destroy();
  }
}

function createTemporary(user: TestCluster): Promise<AsyncDisposable> {
  const hostEnv = readHostEnvironment({ ...process.env, ...user.environment });
  const context = createContext({ hostEnv, print: () => {}, printErr: () => {} });
  const userSettings = readSettings({ name: user.name }, hostEnv);
  return createTemporaryCluster(context, { purpose: "bench", userSettings, config: CONFIG });
}

async function createOrdinary(user: TestCluster): Promise<AsyncDisposable> {
  const size = [`--control-planes=${CONFIG.controlPlanes}`, `--workers=${CONFIG.workers}`];
  await user.flotilla(["up", "--runtime=process", "--proxy-mode=nftables", ...size]);
  return { [Symbol.asyncDispose]: async () => void (await user.flotilla(["down"])) };
}
