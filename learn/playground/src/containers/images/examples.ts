// Small images that tutorials use.
import type { ContainerProgram, Image } from "../image.ts";
import { untilStopped } from "./servers.ts";

const helloApp: ContainerProgram = {
  names: ["hello-app"],
  run(process, api) {
    const { variables, system } = process;
    const port = Number(variables.get("PORT") ?? 8080);
    api.listen(process, port, {
      http: () => {
        process.errors.write("Serving request: /\n");
        return { status: 200, body: `Hello, world!\nVersion: ${variables.get("VERSION")}\nHostname: ${system.hostname}\n` };
      },
    });
    process.errors.write(`Server listening on port ${port}\n`);
    return untilStopped(process);
  },
};

export const HELLO_APP: Image = {
  names: ["gcr.io/google-samples/hello-app", "us-docker.pkg.dev/google-samples/containers/gke/hello-app"],
  tags: /^[12]\.0$/,
  size_mb: 12,
  args: ["hello-app"],
  programs: [helloApp],
};

const httpEcho: ContainerProgram = {
  names: ["http-echo"],
  run(process, api) {
    const option = (name: string) => new RegExp(`(?:^| )--?${name}[= ](.*?)(?= --?\\w+[= ]|$)`).exec(process.args.join(" "))?.[1];
    const text = option("text") ?? process.variables.get("ECHO_TEXT");
    if (text === undefined) {
      process.errors.write("Missing -text option!\n");
      return 127;
    }
    const port = Number((option("listen") ?? ":5678").split(":").at(-1));
    api.listen(process, port, { http: () => ({ status: 200, body: `${text}\n` }) });
    process.errors.write(`[INFO] server is listening on :${port}\n`);
    return untilStopped(process);
  },
};

export const HTTP_ECHO: Image = {
  names: ["hashicorp/http-echo"],
  tags: /^(latest|[01](\.\d+){0,2})$/,
  size_mb: 5,
  command: ["http-echo"],
  programs: [httpEcho],
  isBare: true,
};

const UNITS: Record<string, number> = { K: 1 << 10, M: 1 << 20, G: 1 << 30 };

/** Uses as much memory and CPU as its flags specify. */
const stress: ContainerProgram = {
  names: ["stress"],
  async run(process, api) {
    const line = process.args.join(" ");
    const [, size = "0", unit = ""] = /--vm-bytes[= ](\d+)([KMG]?)/.exec(line) ?? [];
    process.output.write(`stress: info: [${process.pid}] dispatching hogs\n`);
    await process.sleep(500);
    api.setMemory(process, Number(size) * (UNITS[unit] ?? 1));
    api.setCpu(process, Number(/(?:--cpu|-c|-cpus)[= ](\d+)/.exec(line)?.[1] ?? 0));
    const seconds = /(?:--timeout|-t)[= ](\d+)/.exec(line)?.[1];
    await (seconds === undefined ? process.unlessKilled(new Promise(() => {})) : process.sleep(Number(seconds) * 1000));
    return 0;
  },
};

export const STRESS: Image = {
  names: ["polinux/stress", "vish/stress", "progrium/stress"],
  tags: /^(latest|\d(\.\d+)*)$/,
  size_mb: 5,
  command: ["stress"],
  programs: [stress],
};

/** A database that only starts if it has a password, and then accepts connections. */
const database = (names: readonly string[], binary: string, port: number, variable: string, missing: string): Image => ({
  names,
  tags: /^(latest|\d+(\.\d+){0,2})(-(alpine|bookworm|oracle))?$/,
  size_mb: 150,
  args: [binary],
  programs: [
    {
      names: [binary],
      async run(process, api) {
        if (!process.variables.get(variable)) {
          process.errors.write(missing);
          return 1;
        }
        await process.sleep(1500);
        api.listen(process, port, {});
        process.errors.write(`${binary}: ready for connections on port ${port}\n`);
        return untilStopped(process);
      },
    },
  ],
});

export const DATABASES: readonly Image[] = [
  database(
    ["postgres"],
    "postgres",
    5432,
    "POSTGRES_PASSWORD",
    'Error: Database is uninitialized and superuser password is not specified.\n       You must specify POSTGRES_PASSWORD to a non-empty value for the\n       superuser. For example, "-e POSTGRES_PASSWORD=password" on "docker run".\n',
  ),
  database(
    ["mysql", "mariadb"],
    "mysqld",
    3306,
    "MYSQL_ROOT_PASSWORD",
    "[ERROR] [Entrypoint]: Database is uninitialized and password option is not specified\n    You need to specify one of the following as an environment variable:\n    - MYSQL_ROOT_PASSWORD\n",
  ),
];
