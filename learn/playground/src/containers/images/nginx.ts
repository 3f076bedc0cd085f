import { beforeFirst } from "@flotilla/base";
import { Directory, File } from "@flotilla/shell";
import type { HttpResponse } from "../../network/pod-network.ts";
import type { ContainerProgram, Image } from "../image.ts";
import { accessTime, untilStopped } from "./servers.ts";

const page = (title: string, text: string) =>
  `<!DOCTYPE html>\n<html>\n<head>\n<title>${title}</title>\n</head>\n<body>\n<h1>${title}</h1>\n${text}\n</body>\n</html>\n`;
const errorPage = (status: number, reason: string): HttpResponse => ({
  status,
  headers: { "content-type": "text/html" },
  body: `<html>\n<head><title>${status} ${reason}</title></head>\n<body>\n<center><h1>${status} ${reason}</h1></center>\n<hr><center>nginx</center>\n</body>\n</html>\n`,
});

/** The startup time of a worker process. */
const START_MS = 100;

const nginx: ContainerProgram = {
  names: ["nginx"],
  async run(process, api) {
    const { files, clock } = process.system;

    const notice = (text: string) => {
      const time = new Date(clock.now())
        .toISOString()
        .slice(0, 19)
        .replace("T", " ")
        .replaceAll("-", "/");
      process.errors.write(`${time} [notice] ${process.pid}#${process.pid}: ${text}\n`);
    };

    const config = files.find("/etc/nginx/conf.d/default.conf");
    const text = config instanceof File ? config.text : "";
    const setting = (name: string, fallback: string) =>
      new RegExp(`^\\s*${name}\\s+([^;\\s]+)`, "m").exec(text)?.[1] ?? fallback;
    const root = setting("root", "/usr/share/nginx/html");

    await process.sleep(START_MS);
    api.listen(process, Number(setting("listen", "80")), {
      http({ method, path, headers }, client) {
        const name = beforeFirst(path, "?").replace(/(%[\da-f]{2})+/gi, (text) =>
          Buffer.from(text.replaceAll("%", ""), "hex").toString(),
        );
        const found = files.find(root + name);
        const file = found instanceof Directory ? files.find(`${root}${name}/index.html`) : found;
        const response =
          file instanceof File
            ? { status: 200, body: file.text }
            : errorPage(found ? 403 : 404, found ? "Forbidden" : "Not Found");

        const agent = headers["user-agent"] ?? "-";
        const line = `${client} - - [${accessTime(clock.now())}] "${method} ${path} HTTP/1.1" ${response.status} ${response.body.length} "-" "${agent}" "-"`;
        process.output.write(`${line}\n`);
        return response;
      },
    });

    notice("nginx/1.29.4");
    notice("start worker processes");
    return untilStopped(process, () => notice("signal 15 (SIGTERM) received, exiting"));
  },
};

export const NGINX: Image = {
  names: ["nginx", "nginxinc/nginx-unprivileged"],
  tags: /^(latest|stable|mainline|alpine|1(\.([0-9]|1[0-9]|2[0-9])(\.\d+)?)?)(-(alpine|perl|bookworm|slim))*$/,
  sizeMb: 60,
  args: ["nginx", "-g", "daemon off;"],
  files: {
    "/usr/share/nginx/html/index.html": page(
      "Welcome to nginx!",
      "<p>This web server runs in a simulated container, in your browser.</p>",
    ),
  },
  programs: [nginx],
};

const httpd: ContainerProgram = {
  names: ["httpd-foreground"],
  async run(process, api) {
    const { files, clock } = process.system;
    await process.sleep(START_MS);
    api.listen(process, 80, {
      http({ method, path }, client) {
        const name = `/usr/local/apache2/htdocs${path.split("?")[0]}`;
        const file = files.find(path.endsWith("/") ? `${name}index.html` : name);
        const response =
          file instanceof File
            ? { status: 200, body: file.text }
            : {
                status: 404,
                body: page("Not Found", "<p>The requested URL was not found on this server.</p>"),
              };
        process.output.write(
          `${client} - - [${accessTime(clock.now())}] "${method} ${path} HTTP/1.1" ${response.status} ${response.body.length}\n`,
        );
        return response;
      },
    });
    process.errors.write(`AH00094: Command line: 'httpd -D FOREGROUND'\n`);
    return untilStopped(process);
  },
};

export const HTTPD: Image = {
  names: ["httpd"],
  tags: /^(latest|alpine|2(\.4(\.\d+)?)?)(-alpine)?$/,
  sizeMb: 55,
  args: ["httpd-foreground"],
  files: {
    "/usr/local/apache2/htdocs/index.html": "<html><body><h1>It works!</h1></body></html>\n",
  },
  programs: [httpd],
};
