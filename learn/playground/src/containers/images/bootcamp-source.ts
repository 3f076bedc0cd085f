export const PORT = 8080;

/** Returns the file that the tutorial looks at. It does in Node.js what bootcamp.ts simulates. */
export const bootcampSource = (
  version: number,
): string => `const { createServer } = require("http");

const pod = process.env.HOSTNAME;
const started = new Date();
let count = 0;

createServer((request, response) => {
  const now = new Date();
  response.writeHead(200, { "Content-Type": "text/plain" });
  response.end(\`Hello Kubernetes bootcamp! | Running on: \${pod} | v=${version}\\n\`);
  const uptime = (now - started) / 1000;
  console.log(\`Running On: \${pod} | Total Requests: \${++count} | App Uptime: \${uptime} seconds | Log Time: \${now.toISOString()}\`);
}).listen(${PORT}, () => {
  console.log(\`Kubernetes Bootcamp App Started At: \${started.toISOString()} | Running On:  \${pod} \\n\`);
});
`;
