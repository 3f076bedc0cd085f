// The application of the scenarios. Like most servers, it closes its ports on SIGTERM.
import { createSocket } from "node:dgram";
import { createServer } from "node:http";

let isReady = true;

const web = createServer((_, response) => response.writeHead(isReady ? 200 : 503).end()).listen(80);
const echo = createSocket("udp4", (data, { port, address }) => echo.send(data, port, address));
echo.bind(80);
createServer((_, response) => response.writeHead(isReady ? 200 : 503).end()).listen(8081);

process.on("SIGTERM", () => web.close(() => process.exit()));
process.on("SIGUSR2", () => (isReady = false));
// A dead endpoint that its probe doesn't notice.
process.on("SIGHUP", () => web.close());
