import {
  NodeServiceRequest_Action as Action,
  type NodeService,
  NodeService_State as State,
} from "@flotilla/rpc/node";
import { Command } from "commander";
import { Journal, shortLine } from "./journal.ts";
import { POWER_COMMANDS } from "./power.ts";
import {
  findUnit,
  generateUnit,
  getDescription,
  type NodeToolDeps,
  unitName,
  unitPath,
} from "./units.ts";

/** systemctl's exit codes, most of which are from the Linux Standard Base. */
const EXIT = { ok: 0, failed: 1, notActive: 3, unknownStatus: 4, notInstalled: 5 } as const;

/** systemd's default for TimeoutStartSec. */
const START_TIMEOUT_MS = 90_000;
const START_POLL_MS = 100;

function toUnitState({ state }: NodeService): { active: string; sub: string } {
  if (state === State.RUNNING) return { active: "active", sub: "running" };
  return state === State.RESTARTING
    ? { active: "activating", sub: "auto-restart" }
    : { active: "inactive", sub: "dead" };
}

const enablement = ({ disabled }: NodeService): string => (disabled ? "disabled" : "enabled");

/** Formats an age as systemd does: "12s", "3min 4s", "2h 5min", "3 days". */
function age(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (hours >= 48) return `${Math.floor(hours / 24)} days`;
  if (hours > 0) return `${hours}h ${minutes % 60}min`;
  return minutes > 0 ? `${minutes}min ${seconds % 60}s` : `${seconds}s`;
}

function since(timeMs: number, nowMs: number): string {
  const date = new Date(timeMs);
  const utc = date.toISOString().slice(0, 19).replace("T", " ");
  return ` since ${date.toUTCString().slice(0, 3)} ${utc} UTC; ${age(nowMs - timeMs)} ago`;
}

function statusText(deps: NodeToolDeps, service: NodeService, lines: number): string {
  const { active, sub } = toUnitState(service);
  const entries = new Journal(deps, [service]).read();
  const log = entries
    .slice(Math.max(0, entries.length - lines))
    .map((entry) => shortLine(entry, deps.hostname));
  return [
    `${active === "inactive" ? "○" : "●"} ${unitName(service.name)} - ${getDescription(service)}\n`,
    `     Loaded: loaded (${unitPath(service)}; ${enablement(service)}; preset: enabled)\n`,
    ...service.unitFiles
      .slice(1)
      .map((path, i) => `${i === 0 ? "    Drop-In:" : " ".repeat(12)} ${path}\n`),
    `     Active: ${active} (${sub})${service.sinceMs > 0 ? since(service.sinceMs, deps.nowMs()) : ""}\n`,
    ...(service.pid > 0 ? [`   Main PID: ${service.pid} (${service.name})\n`] : []),
    ...(log.length > 0 ? ["\n", ...log] : []),
  ].join("");
}

function unitTable(services: readonly NodeService[]): string {
  const header = ["UNIT", "LOAD", "ACTIVE", "SUB", "DESCRIPTION"];
  const rows = services.map((each) => [
    unitName(each.name),
    "loaded",
    toUnitState(each).active,
    toUnitState(each).sub,
    getDescription(each),
  ]);
  const width = (column: number) =>
    Math.max(...[header, ...rows].map((row) => row[column]?.length ?? 0));
  const lines = [header, ...rows].map((row) =>
    `  ${row.map((cell, column) => cell.padEnd(width(column))).join(" ")}`.trimEnd(),
  );
  return `${lines.join("\n")}\n\n${rows.length} loaded units listed.\n`;
}

/**
 * Waits for a new dockerd, whose unit has `Type=notify` on a real host. The start of any other
 * unit succeeds as soon as its process exists, as with `Type=simple`.
 * @param pid of the new process, or 0 if it has already exited
 * @returns why the start has failed, in systemd's words, or undefined if the engine is ready
 */
async function waitForDocker(deps: NodeToolDeps, pid: number): Promise<string | undefined> {
  const deadlineMs = deps.nowMs() + START_TIMEOUT_MS;
  while (!(await deps.pingDocker())) {
    const current = findUnit(await deps.services(Action.LIST, ""), "docker");
    if (pid === 0 || current?.pid !== pid) return "the control process exited with error code";
    if (deps.nowMs() > deadlineMs) return "a timeout was exceeded";
    await deps.sleep(START_POLL_MS);
  }
  return undefined;
}

/** What a command does for one unit on its command line. Both functions return the exit code. */
interface UnitCommand {
  summary: string;
  found: (service: NodeService) => number | Promise<number>;
  missing: (unit: string) => number;
}

function unitCommands(
  deps: NodeToolDeps,
  options: () => { quiet?: boolean; now?: boolean; lines: string },
): Record<string, UnitCommand> {
  const fail = (code: number, message: string) => {
    deps.printErr(`${message}\n`);
    return code;
  };

  const perform = async (action: Action, { name, pid: oldPid }: NodeService) => {
    const pid = findUnit(await deps.services(action, name), name)?.pid ?? 0;
    const wasRunning = pid !== 0 && pid === oldPid;
    if (name !== "docker" || action === Action.STOP || wasRunning) return EXIT.ok;

    const reason = await waitForDocker(deps, pid);
    if (reason === undefined) return EXIT.ok;
    return fail(
      EXIT.failed,
      `Job for docker.service failed because ${reason}.\nSee "systemctl status docker.service" and "journalctl -xeu docker.service" for details.`,
    );
  };

  const job = (verb: string, action: Action, summary: string): UnitCommand => ({
    summary,
    found: (service) => perform(action, service),
    missing: (unit) =>
      fail(
        EXIT.notInstalled,
        `Failed to ${verb} ${unit}: Unit ${unit} ${verb === "stop" ? "not loaded" : "not found"}.`,
      ),
  });

  const install = (
    verb: string,
    action: Action,
    actionNow: Action,
    summary: string,
  ): UnitCommand => ({
    summary,
    async found(service) {
      await deps.services(action, service.name);
      return options().now ? perform(actionNow, service) : EXIT.ok;
    },
    missing: (unit) =>
      fail(EXIT.failed, `Failed to ${verb} unit: Unit file ${unit} does not exist.`),
  });

  const printState = (state: string) => {
    if (!options().quiet) deps.print(`${state}\n`);
    return state === "active" ? EXIT.ok : EXIT.notActive;
  };

  return {
    status: {
      summary: "Show runtime status of one or more units",
      found(service) {
        generateUnit(deps, service);
        deps.print(statusText(deps, service, Number(options().lines)));
        return service.state === State.RUNNING ? EXIT.ok : EXIT.notActive;
      },
      missing: (unit) => fail(EXIT.unknownStatus, `Unit ${unit} could not be found.`),
    },
    start: job("start", Action.START, "Start (activate) one or more units"),
    stop: job("stop", Action.STOP, "Stop (deactivate) one or more units"),
    restart: job("restart", Action.RESTART, "Start or restart one or more units"),
    "is-active": {
      summary: "Check whether units are active",
      found: (service) => printState(toUnitState(service).active),
      missing: () => printState("inactive"),
    },
    enable: install(
      "enable",
      Action.ENABLE,
      Action.START,
      "Make one or more units start with the node",
    ),
    disable: install(
      "disable",
      Action.DISABLE,
      Action.STOP,
      "Keep one or more units from starting with the node",
    ),
    "is-enabled": {
      summary: "Check whether unit files are enabled",
      found(service) {
        if (!options().quiet) deps.print(`${enablement(service)}\n`);
        return service.disabled ? EXIT.failed : EXIT.ok;
      },
      missing: (unit) =>
        fail(EXIT.failed, `Failed to get unit file state for ${unit}: No such file or directory`),
    },
    cat: {
      summary: "Show files of specified units",
      found(service) {
        const files = generateUnit(deps, service);
        deps.print(files.map((path) => `# ${path}\n${deps.readLog(path, 0).data}`).join("\n"));
        return EXIT.ok;
      },
      missing: (unit) => fail(EXIT.failed, `No files found for ${unit}.`),
    },
  };
}

/**
 * Creates the systemctl(1) command for the kubelet and the container runtime, which flotillad
 * supervises.
 */
export function systemctl(deps: NodeToolDeps, setExitCode: (code: number) => void): Command {
  const list = () => deps.services(Action.LIST, "");
  const program = new Command("systemctl")
    .description("Query or control the node's services.")
    .option("-a, --all", "Show inactive units, too")
    .option("-t, --type <type>", "List units of a particular type", "service")
    .option("-n, --lines <integer>", "Number of journal entries to show", "10")
    .option("--now", "Start or stop the unit after enabling or disabling it")
    .option("-q, --quiet", "Suppress output")
    .option("-l, --full", "Don't ellipsize output (always on)")
    .option("--no-pager", "Do not pipe output into a pager (always on)");

  for (const [verb, { summary, found, missing }] of Object.entries(
    unitCommands(deps, () => program.opts()),
  )) {
    const run = async (names: string[]) => {
      const services = await list();
      const codes: number[] = [];
      for (const name of names) {
        const service = findUnit(services, name);
        if (service?.needsReload && ["status", "start", "restart", "cat"].includes(verb)) {
          deps.printErr(
            `Warning: The unit file, source configuration file or drop-ins of ${unitName(name)} changed on disk. Run 'systemctl daemon-reload' to reload units.\n`,
          );
        }
        codes.push(service ? await found(service) : missing(unitName(name)));
      }

      // is-active succeeds if any unit is active. The others report the first failure.
      setExitCode(
        verb === "is-active"
          ? Math.min(...codes)
          : (codes.find((code) => code !== EXIT.ok) ?? EXIT.ok),
      );
    };
    program.command(`${verb} <unit...>`).summary(summary).action(run);
  }

  program
    .command("daemon-reload")
    .summary("Reload the unit files")
    .action(async () => {
      for (const service of await deps.services(Action.RELOAD_UNITS, "")) {
        generateUnit(deps, service);
        for (const problem of service.unitProblems) deps.printErr(`${problem}\n`);
      }
    });

  for (const [name, { action, summary }] of Object.entries(POWER_COMMANDS)) {
    program
      .command(name)
      .summary(summary)
      .action(() => deps.power(action));
  }

  const listUnits = async () => {
    const { all, type } = program.opts();
    deps.print(
      unitTable(
        (await list()).filter(
          ({ state }) => type === "service" && (all || state !== State.STOPPED),
        ),
      ),
    );
  };
  program.command("list-units").summary("List units").action(listUnits);

  return program.allowExcessArguments().action(() => {
    const [verb] = program.args;
    const known = program.commands.map((command) => command.name()).join(", ");
    if (verb) {
      throw new Error(`Unknown command verb '${verb}'. This node's systemctl has: ${known}.`);
    }
    return listUnits();
  });
}
