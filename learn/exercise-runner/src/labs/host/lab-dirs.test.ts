import assert from "node:assert/strict";
import { basename, dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { findLab, labDirs, loadLab } from "./lab-dirs.ts";

const LABS = join(dirname(fileURLToPath(import.meta.url)), "../../../../labs");

for (const dir of labDirs(LABS)) {
  test(`${basename(dir)}: both translations match lab.yaml and each other`, () => {
    const en = loadLab(dir, "en");
    const es = loadLab(dir, "es");
    assert.equal(basename(dir), `${en.number}-${en.lab.name}`);
    const commands = ({ guide }: typeof en) =>
      guide.sections.map(({ text }) =>
        [...text.matchAll(/^(kubectl|flotilla) .*$/gm)].map(([line]) =>
          line.replace(/ [A-ZÁ]{4,}(?= |$)/, " NAME"),
        ),
      );
    assert.deepEqual(commands(es), commands(en), "the commands differ");
    for (const { guide } of [en, es]) {
      for (const { title, hints } of guide.sections) {
        assert.ok(hints.length > 0, `"${title}" has no hints`);
      }
    }
  });
}

test("a lab is found by number, name and directory", () => {
  const expected = findLab(LABS, "leader-election");
  for (const query of ["13", "13-leader-election", expected]) {
    assert.equal(findLab(LABS, query), expected);
  }
  assert.equal(findLab(LABS, "4"), findLab(LABS, "04"));
  assert.throws(() => findLab(LABS, "99"), /lab "99" not found/);
});
