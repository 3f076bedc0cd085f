import { fstatSync } from "node:fs";
import { posix } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { pathOfDescriptor, toUtf8 } from "@flotilla/linux/beneath.ts";
import { fuseProblem, serveFuse } from "@flotilla/linux/fuse/session.ts";
import { detachMount, MS, mountFlags, openWithoutSymlinks } from "@flotilla/linux/mounts.ts";
import { runMain } from "@flotilla/process";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { createControlServer } from "./control.ts";
import { withFaults } from "./faulty.ts";
import { Inodes } from "./inodes.ts";
import { passthrough } from "./passthrough.ts";
import type { Rule } from "./rules.ts";

/** Containers may take long to exit. Whoever stops the node kills this process in the end. */
const SHUTDOWN_TIMEOUT_MS = 3_600_000;

await runMain(
  "flotilla-faultfs",
  "Mounts a volume through FUSE, and injects the faults that it receives on a socket. Prints one line: nothing if it is mounted, or why not.",
  {
    source: {
      type: "string",
      default: "",
      help: "the volume's directory; a path without symlinks",
    },
    target: { type: "string", default: "", help: "where to mount it" },
    "container-path": {
      type: "string",
      default: "",
      help: "where the container has the volume, for the paths in rules",
    },
    socket: { type: "string", default: "", help: "path of the control socket" },
  },
  async (flags, deps) => {
    const refuse = (problem: string) => {
      process.stdout.write(`${problem}\n`);
      return new Error(problem);
    };

    const problem = fuseProblem();
    if (problem) throw refuse(problem);

    // each missing file is an error, and its stack would cost more than the lookup
    Error.stackTraceLimit = 0;
    const root = openWithoutSymlinks(flags.source);
    if (!fstatSync(root).isDirectory()) throw refuse("it is not a directory");

    const inodes = new Inodes(root);
    const rules = new Set<Rule>();
    const getPath = (inode: number, name = "") =>
      posix.join(flags["container-path"], ...[...inodes.listNames(inode), name].map(toUtf8));
    const fileSystem = withFaults(passthrough(inodes), { ...deps, rules, getPath });

    const restrictions = mountFlags(pathOfDescriptor(root));
    const inherited =
      (restrictions.includes("nosuid") ? MS.NOSUID : 0) |
      (restrictions.includes("noexec") ? MS.NOEXEC : 0);
    await listenUnix(createControlServer(rules, deps), flags.socket);
    const served = serveFuse(
      fileSystem,
      { name: "faultfs", target: flags.target, flags: MS.NODEV | inherited },
      deps,
    );
    void served.then(() => process.exit(0));
    process.stdout.write("\n");

    return {
      shutdownTimeoutMs: SHUTDOWN_TIMEOUT_MS,
      // The node shuts down. Its containers got the same signal, and may still have to save their
      // data.
      async stop() {
        for (const rule of rules) rule.heal();
        unlessErrorCode(["EINVAL", "ENOENT"], () => detachMount(flags.target));
        await served;
      },
    };
  },
);
