// Downloads source packages of Debian without installing anything on this machine.
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ok } from "../../support/run.ts";

const LONG = { timeout_ms: 900_000 };

/** Returns the source archives that belong to the Debian archives from which this machine installs packages. */
async function sourceArchives(): Promise<string> {
  const format = "$(ORIGIN) $(REPO_URI) $(CODENAME) $(COMPONENT)";
  const known = await ok("apt-get", ["indextargets", "--format", format, "Created-By: Packages"]);
  const archives = known.split("\n").filter((line) => line.startsWith("Debian "));
  if (archives.length === 0) throw new Error("apt-get knows no archive of Debian here; after `apt-get update` it may");
  const key = "/usr/share/keyrings/debian-archive-keyring.gpg";
  const signed = existsSync(key) ? `[signed-by=${key}] ` : "";
  return archives.map((line) => `deb-src ${signed}${line.slice("Debian ".length)}\n`).join("");
}

/** Downloads and unpacks a source package of the machine's Debian version. Returns its folder. */
export async function unpackSource(name: string, folder: string): Promise<string> {
  mkdirSync(join(folder, "lists/partial"), { recursive: true });
  const sources = join(folder, "debian.list");
  writeFileSync(sources, await sourceArchives());
  const options = [
    `Dir::Etc::sourcelist=${sources}`,
    "Dir::Etc::sourceparts=-",
    `Dir::State::lists=${folder}/lists`,
    "APT::Sandbox::User=root",
  ];
  const flags = options.flatMap((option) => ["-o", option]);
  await ok("apt-get", [...flags, "-qq", "update"], LONG);
  await ok("apt-get", [...flags, "-qq", "source", "--download-only", name], { ...LONG, cwd: folder });
  const archive = readdirSync(folder).find((file) => file.startsWith(`${name}_`) && file.includes(".orig.tar."));
  if (!archive) throw new Error(`Debian's source package ${name} brought no .orig.tar file`);
  const unpacked = join(folder, name);
  mkdirSync(unpacked, { recursive: true });
  await ok("tar", ["-xf", join(folder, archive), "-C", unpacked, "--strip-components=1"], LONG);
  return unpacked;
}
