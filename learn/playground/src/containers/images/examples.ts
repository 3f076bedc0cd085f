// Small images that tutorials use.
import { randomItem } from "@flotilla/base";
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
        return {
          status: 200,
          body: `Hello, world!\nVersion: ${variables.get("VERSION")}\nHostname: ${system.hostname}\n`,
        };
      },
    });
    process.errors.write(`Server listening on port ${port}\n`);
    return untilStopped(process);
  },
};

export const HELLO_APP: Image = {
  names: [
    "gcr.io/google-samples/hello-app",
    "us-docker.pkg.dev/google-samples/containers/gke/hello-app",
  ],
  tags: /^[12]\.0$/,
  sizeMb: 12,
  args: ["hello-app"],
  programs: [helloApp],
};

const httpEcho: ContainerProgram = {
  names: ["http-echo"],
  run(process, api) {
    const option = (name: string) =>
      new RegExp(`(?:^| )--?${name}[= ](.*?)(?= --?\\w+[= ]|$)`).exec(process.args.join(" "))?.[1];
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
  sizeMb: 5,
  command: ["http-echo"],
  programs: [httpEcho],
  isBare: true,
};

/** The server of minikube's own "Get Started" page. It responds with the request. */
const echoServer: ContainerProgram = {
  names: ["echo-server"],
  run(process, api) {
    const port = Number(process.variables.get("PORT") ?? 8080);
    api.listen(process, port, {
      http({ method, path, headers, body }, client) {
        process.output.write(`${client} | ${method} ${path}\n`);
        const lines = Object.entries(headers).map(
          ([name, value]) => `${name.replace(/\b\w/g, (first) => first.toUpperCase())}: ${value}\n`,
        );
        const request = `HTTP/1.1 ${method} ${path}\n\n${lines.join("")}\n${body}`;
        return {
          status: 200,
          headers: { "content-type": "text/plain" },
          body: `Request served by ${process.system.hostname}\n\n${request}`,
        };
      },
    });
    process.output.write(`Echo server listening on port ${port}.\n`);
    return untilStopped(process);
  },
};

export const ECHO_SERVER: Image = {
  names: ["kicbase/echo-server"],
  tags: /^(latest|1\.0)$/,
  sizeMb: 5,
  command: ["echo-server"],
  programs: [echoServer],
  isBare: true,
};

/**
 * The names from which an Elasticsearch 2 node picks one at random, which lets a workshop show load
 * balancing.
 */
const NODE_NAMES = [
  "Aurora",
  "Blink",
  "Cyclops",
  "Dazzler",
  "Electro",
  "Forge",
  "Gambit",
  "Havok",
  "Iceman",
  "Jubilee",
  "Karma",
  "Longshot",
];

/** A simulated Elasticsearch, which only serves the page that describes the node. */
const elasticsearch: ContainerProgram = {
  names: ["elasticsearch"],
  async run(process, api) {
    const name = randomItem(process.system.random, NODE_NAMES);
    const about = {
      name,
      cluster_name: "elasticsearch",
      version: { number: "2.4.6" },
      tagline: "You Know, for Search",
    };
    await process.sleep(2000);
    api.listen(process, 9200, {
      http: ({ path }) =>
        path === "/"
          ? {
              status: 200,
              headers: { "content-type": "application/json" },
              body: `${JSON.stringify(about, null, 2).replaceAll('":', '" :')}\n`,
            }
          : { status: 400, body: "The playground only simulates the path / of Elasticsearch\n" },
    });
    process.output.write(`[INFO ][node] [${name}] started\n`);
    return untilStopped(process);
  },
};

export const ELASTICSEARCH: Image = {
  names: ["elasticsearch"],
  tags: /^2(\.4(\.6)?)?$/,
  sizeMb: 200,
  args: ["elasticsearch"],
  programs: [elasticsearch],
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
    await (seconds === undefined
      ? process.unlessKilled(new Promise(() => {}))
      : process.sleep(Number(seconds) * 1000));
    return 0;
  },
};

export const STRESS: Image = {
  names: ["polinux/stress", "vish/stress", "progrium/stress"],
  tags: /^(latest|\d(\.\d+)*)$/,
  sizeMb: 5,
  command: ["stress"],
  programs: [stress],
};

/**
 * Creates the image of a database that only starts if it has a password, and then accepts
 * connections.
 */
const database = (
  names: readonly string[],
  binary: string,
  port: number,
  variable: string,
  missing: string,
): Image => ({
  names,
  tags: /^(latest|\d+(\.\d+){0,2})(-(alpine|bookworm|oracle))?$/,
  sizeMb: 150,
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
