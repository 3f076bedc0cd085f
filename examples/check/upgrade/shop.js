// The three programs of the example: a database with one row, the shop, and its migration.
const http = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");

const { VERSION, KEEP_OLD_COLUMN } = process.env;
const COLUMN = VERSION === "1" ? "name" : "title";
const DRAIN_MS = 1000;

const query = (column, method = "GET") =>
  fetch(`http://db/${column}`, { method, signal: AbortSignal.timeout(1000) });

function serve(handle) {
  let isDraining = false;
  const server = http.createServer(async (request, response) => {
    const status = await handle(request).catch(() => 503);
    response.writeHead(status, isDraining ? { connection: "close" } : {}).end();
  });
  server.listen(8080);
  process.on("SIGTERM", async () => {
    isDraining = true;
    await sleep(DRAIN_MS);
    process.exit(0);
  });
}

const programs = {
  db() {
    const columns = new Set();
    serve(async ({ method, url }) => {
      if (method === "PUT") columns.add(url);
      if (method === "DELETE") columns.delete(url);
      return method !== "GET" || columns.has(url) ? 200 : 404;
    });
  },

  web() {
    serve(async () => {
      if ((await query(COLUMN)).ok) return 200;
      console.error(`error: column "${COLUMN}" does not exist`);
      return 500;
    });
  },

  async migrate() {
    while (!(await query(COLUMN, "PUT").catch(() => false))) await sleep(500);
    if (VERSION !== "1" && KEEP_OLD_COLUMN !== "true") await query("name", "DELETE");
  },
};

programs[process.argv[2]]();
