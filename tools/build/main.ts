// `npm run build`. Each target is loaded on demand, because the image's build context has only what
// the components need.
import { exitWithUsage, formatError, run } from "../lib/command.ts";

const USAGE = `Usage:
  npm run build                                     all components and the dashboard, into dist/
  npm run build -- COMPONENT...                     only these, such as etcd or dashboard
  npm run build -- playground [--base PATH] [DIR]   the playground and the documentation, by default into site/. PATH is the site's URL path,
                                                    and --source URL links to the source repository
  npm run build -- docs [--base PATH] [DIR]         only the documentation, by default into site/docs/
  npm run build -- packages [--to DIR] [NAME...]    the npm packages, by default into releases/. @flotilla means all libraries
  npm run build -- image [NAME]                     the container image, from this host's binaries instead of base images`;

async function build(args: string[]): Promise<void> {
  const [target, ...targetArgs] = args;
  if (args.includes("--help")) {
    console.log(USAGE);
  } else if (target === "playground") {
    await (await import("./playground.ts")).main(targetArgs);
  } else if (target === "docs") {
    await (await import("./docs.ts")).main(targetArgs);
  } else if (target === "packages") {
    (await import("../package/pack.ts")).main(targetArgs);
  } else if (target === "image") {
    run("sh", ["deploy/build-image.sh", ...targetArgs]);
  } else {
    const { buildDist, componentNames } = await import("./components.ts");
    const known = componentNames();
    const unknown = args.filter((name) => !known.includes(name));
    if (unknown.length > 0) {
      exitWithUsage(
        `unknown component: ${unknown.join(", ")}; the components are ${known.join(", ")}\n\n${USAGE}`,
      );
    }
    await buildDist(args);
  }
}

await build(process.argv.slice(2)).catch((error: NodeJS.ErrnoException) => {
  if (!String(error.code).startsWith("ERR_PARSE_ARGS_")) throw error;
  exitWithUsage(`${formatError(error)}\n\n${USAGE}`);
});
