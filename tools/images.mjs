// `npm run images -- registry.example.org/flotilla/machine:0.2.0 --push` builds the image for amd64 and arm64 from deploy/Dockerfile, and
// publishes both under this one name. Without --push, it only builds them. `docker build` gets what stands behind another `--`.
import { parseArgs } from "node:util";
import { run } from "./prepare.mjs";
import { buildImage, imagePlan, nameFor, publishing } from "./release/images.mjs";

const given = process.argv.slice(2);
const end = given.includes("--") ? given.indexOf("--") : given.length;
const { values, positionals } = parseArgs({
  args: given.slice(0, end),
  options: { push: { type: "boolean" } },
  allowPositionals: true,
});
const [name] = positionals;
if (!name || positionals.length > 1) {
  console.error("name the image: npm run images -- registry.example.org/flotilla/machine:0.2.0 [--push]");
  process.exit(2);
}
const { possible, impossible, why } = imagePlan();
if (impossible.length > 0) {
  console.error(`There can't be an image for ${impossible.join(" and ")}: ${why}`);
  process.exit(1);
}

const images = possible.map((architecture) => nameFor(name, architecture));
try {
  for (const [index, architecture] of possible.entries()) buildImage(architecture, images[index], given.slice(end + 1));
  if (values.push) for (const [command, ...args] of publishing(name, images)) run(command, args);
  console.log(values.push ? `${name} is published, for ${possible.join(" and ")}.` : `Built: ${images.join(", ")}`);
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
