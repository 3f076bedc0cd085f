import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { FileTree } from "./files.ts";
import { Process, Processes, type System } from "./process.ts";
import { createShell, PROGRAMS } from "./programs/index.ts";
import { Input } from "./streams.ts";

/** Runs a script, and returns everything that it has printed, with its exit code if it isn't 0. */
async function run(script: string, input = ""): Promise<string> {
  const clock = new FakeClock();
  const system: System = {
    clock,
    random: seededRandom(1),
    hostname: "box",
    files: new FileTree(),
    processes: new Processes(),
    program: (name) => PROGRAMS.find(({ names }) => names.includes(name)),
    reportBug: assert.ifError,
  };
  system.files.mkdirAll("/tmp");

  let text = "";
  const output = { write: (more: string) => void (text += more) };
  const process = new Process({
    system,
    words: ["sh"],
    variables: new Map([["HOME", "/"]]),
    dir: "/tmp",
    input: Input.of(input),
    output,
    errors: output,
  });

  let code: number | undefined;
  void process.run(() => createShell(process, "sh").main(script)).then((result) => (code = result));
  for (let round = 0; code === undefined && round < 5000; round++) {
    await new Promise<void>((resolve) => setImmediate(resolve));
    clock.advance(100);
  }
  assert.notEqual(code, undefined, `${script} doesn't end`);
  return code === 0 ? text : `${text}(${code})`;
}

const CASES: [script: string, output: string][] = [
  // Words, quotes and variables
  [`echo a  "b  c" 'd  $e' f\\ g`, "a b  c d  $e f g\n"],
  [`x="1  2"; echo $x "$x" \${x}3 \${y:-none} \${#x}`, "1 2 1  2 1 23 none 4\n"],
  [`f=web-1.yaml; echo \${f%.yaml} \${f#*-} \${f%%-*}`, "web-1 1.yaml web\n"],
  [`echo "$(echo one; echo two)" \`echo three\``, "one\ntwo three\n"],
  [`i=3; echo $((i * (i + 1) / 2 % 4)) $((i > 2 && i != 4))`, "2 1\n"],
  [
    `set -- a "b c"; for x in "$@"; do echo "<$x>"; done; echo $# $1; shift; echo $#`,
    "<a>\n<b c>\n2 a\n1\n",
  ],
  [`touch b.txt a.txt c.md; echo *.txt "*.txt" x*`, "a.txt b.txt *.txt x*\n"],
  // Control flow
  [`false && echo no || echo yes; ! false; echo $?`, "yes\n0\n"],
  [`if test 2 -gt 10; then echo a; elif [ -n "$HOME" ]; then echo b; else echo c; fi`, "b\n"],
  [
    `i=0; while [ $i -lt 9 ]; do i=$((i+1)); [ $i = 2 ] && continue; [ $i = 4 ] && break; echo $i; done`,
    "1\n3\n",
  ],
  [`until test -e done; do touch done; done; ls`, "done\n"],
  [`case web-1 in db*) echo no;; web-?|x) echo yes;; esac`, "yes\n"],
  [`f() { echo "$1!"; return 3; }; f hi; echo $?`, "hi!\n3\n"],
  [`a="1 2"; printf '<%s>' "\${b:-$a}" "\${a:+$a}" \${b:-$a}`, "<1 2><1 2><1><2>"],
  [`set -e; false || true; echo on; false; echo never`, "on\n(1)"],
  [
    `set -e; f() { false; echo in; false; }; if f; then :; fi; ! f; f || echo on; f; echo never`,
    "in\nin\nin\non\n(1)",
  ],
  [
    `set -e; for i in 1 2; do false; echo $i; done && { false; echo never; } | cat; echo on`,
    "1\n2\non\n",
  ],
  [`(x=1; exit 4); echo $? $x`, "4\n"],
  [`exit 7; echo never`, "(7)"],
  // Options
  [
    `set -eu; echo $-; set +e; false; set -- a b; set -x; echo $#; set +x`,
    "eu\n+ echo 2\n2\n+ set +x\n",
  ],
  [`set -o pipefail -f; false | true; echo $? *`, "1 *\n"],
  [`set -a; x="it's"; sh -c 'echo $x'; set | grep ^x`, `it's\nx='it'\\''s'\n`],
  [
    `set -o | grep err; set -eo nothing; echo never`,
    "errexit         off\nsh: illegal option -o nothing\n(2)",
  ],
  [`sh -ec 'false; echo never'; echo $?; sh -k`, "1\nsh: illegal option -k\n(1)"],
  // Files and streams
  [
    `echo one > f; echo two >> f; cat < f; cat nothing 2>/dev/null || echo none`,
    "one\ntwo\nnone\n",
  ],
  [`x=7; cat <<EOF\na $x \\$x\nEOF\ncat <<'EOF'\nb $x\nEOF`, "a 7 $x\nb $x\n"],
  [`{ echo out; echo err >&2; } 2>&1 | sort`, "err\nout\n"],
  [`printf 'b 1\\na 2\\n' | while read name number; do echo "$number$name"; done`, "1b\n2a\n"],
  [`yes | head -n 2`, "y\ny\n"],
  [`cat nothing`, "cat: can't open 'nothing': No such file or directory\n(1)"],
  [`echo 'x`, "sh: unterminated quoted string\n(2)"],
  [`nothing`, "sh: nothing: not found\n(127)"],
  // Processes
  [`sleep 100 & kill $!; wait $!; echo $?`, "143\n"],
  [`timeout 2 sleep 5; echo $?`, "124\n"],
  [
    `trap 'echo bye' EXIT; trap 'echo term; exit 0' TERM; (sleep 1; kill 1) & sleep 100 & wait`,
    "term\nbye\n",
  ],
  [`sh -c 'echo $0 $1' a b; echo 'echo $1' > s; sh s x`, "a b\nx\n"],
  [`sh -c 'kill -9 $$'`, "(137)"],
  [`f() { f; }; f`, "sh: maximum recursion depth reached\n(2)"],
  [`echo 'sh s' > s; sh s`, "s: can't fork: Resource temporarily unavailable\n(2)"],
  [
    `constructor; env nothing`,
    "sh: constructor: not found\nenv: can't execute 'nothing': No such file or directory\n(127)",
  ],
  [`HOME=/root; echo ~ ~/a "~" a~ [z-a]`, "/root /root/a ~ a~ [z-a]\n"],
  [
    `timeout 1.5 watch -tdn 1 'echo -n a >> f; cat f'`,
    "\x1b[2J\x1b[Ha\x1b[2J\x1b[Ha\x1b[7ma\x1b[27m(124)",
  ],
  // Filters
  [`printf %z a; grep '\\(' f`, "%zgrep: bad regex '\\('\n(1)"],
  [`seq 5 | tail -n +3 | head -n 2 | tr '\\n' ' '`, "3 4 "],
  [`printf 'a,1\\nb,2\\nb,2\\n' | sort -r | uniq -c | sed 's/^ *//' | cut -d, -f1`, "2 b\n1 a\n"],
  [`echo '{"revision":12}' | sed 's/.*"revision":\\([0-9]*\\).*/\\1/'`, "12\n"],
  [`echo 'a|b' | sed 's|a\\|b|c|'`, "c\n"],
  [`seq 6 | sed -n '2,3p; $p'; echo a/b | sed 's|/|-|; s/\\(a\\)-/&\\1/'`, "2\n3\n6\na-ab\n"],
  [`seq 20 | grep -e 4 -e ^7; seq 3 | grep -v -e 1 -e 3`, "4\n7\n14\n2\n"],
  [
    `seq 20 | grep -c 1; printf 'aB\\nc\\n' | grep -io 'ab'; seq 3 | grep -v 2 | wc -l`,
    "11\naB\n2\n",
  ],
  [`echo secret | base64 | base64 -d; printf '%s=%03d\\n' a 7`, "secret\na=007\n"],
  [
    `cp -r d d/e; mkdir d; cp -r d d/e; mv f d 2>/dev/null; ls d`,
    "cp: d: No such file or directory\ncp: d: can't be put into itself\n",
  ],
  [`mkdir -p d/e; echo x > d/e/f; cp -r d g; rm -r d; find g -type f`, "g/e/f\n"],
];
for (const [script, output] of CASES) {
  test(script.replaceAll("\n", "⏎"), async () => assert.equal(await run(script), output));
}

test("a program reads stdin", async () =>
  assert.equal(await run("read a; echo $a; cat", "1\n2\n3\n"), "1\n2\n3\n"));
