// Downloads Debian source packages without installing anything on the host.
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ok } from "../../support/run.ts";

const LONG = { timeoutMs: 900_000 };

/** Returns the deb-src entries for the host's Debian repositories. */
async function sourceArchives(): Promise<string> {
  const format = "$(ORIGIN) $(REPO_URI) $(CODENAME) $(COMPONENT)";
  const known = await ok("apt-get", ["indextargets", "--format", format, "Created-By: Packages"]);
  const archives = known.split("\n").filter((line) => line.startsWith("Debian "));
  if (archives.length === 0)
    throw new Error("apt-get knows no archive of Debian here; after `apt-get update` it may");
  const key = "/usr/share/keyrings/debian-archive-keyring.gpg";
  const signed = existsSync(key) ? `[signed-by=${key}] ` : "";
  return archives.map((line) => `deb-src ${signed}${line.slice("Debian ".length)}\n`).join("");
}

/** Downloads and unpacks a source package for the host's Debian release. Returns its directory. */
export async function unpackSource(name: string, dir: string): Promise<string> {
  mkdirSync(join(dir, "lists/partial"), { recursive: true });
  const sources = join(dir, "debian.list");
  writeFileSync(sources, await sourceArchives());
  const options = [
    `Dir::Etc::sourcelist=${sources}`,
    "Dir::Etc::sourceparts=-",
    `Dir::State::lists=${dir}/lists`,
    "APT::Sandbox::User=root",
  ];
  const flags = options.flatMap((option) => ["-o", option]);
  await ok("apt-get", [...flags, "-qq", "update"], LONG);
  await ok("apt-get", [...flags, "-qq", "source", "--download-only", name], { ...LONG, cwd: dir });
  const archive = readdirSync(dir).find(
    (file) => file.startsWith(`${name}_`) && file.includes(".orig.tar."),
  );
  if (!archive) throw new Error(`Debian's source package ${name} brought no .orig.tar file`);
  const unpacked = join(dir, name);
  mkdirSync(unpacked, { recursive: true });
  await ok("tar", ["-xf", join(dir, archive), "-C", unpacked, "--strip-components=1"], LONG);
  return unpacked;
}
