// Starts kube-proxy's listeners without an API server, with one rule from the command line.
import { silentLogger } from "@flotilla/base";
import { createSockets, Listeners, newCounts } from "@flotilla/forwarding";
import { systemClock, systemRandom } from "@flotilla/process";
import { SilenceMonitor } from "../../../services/kube-proxy/src/silence.ts";

const [port, backend] = process.argv.slice(2) as [string, string];
const listeners = new Listeners(createSockets(systemClock, newCounts()), {
  clock: systemClock,
  random: systemRandom,
  log: silentLogger,
  monitor: new SilenceMonitor({ clock: systemClock, log: silentLogger }),
});
const key = `TCP 127.0.0.1:${port}`;
listeners.sync(
  new Map([
    [
      key,
      {
        key,
        protocol: "TCP",
        address: "127.0.0.1",
        port: Number(port),
        service: "bench",
        backends: [backend],
      },
    ],
  ]),
);
