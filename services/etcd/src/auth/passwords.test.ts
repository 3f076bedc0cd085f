import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { BcryptThread } from "./bcrypt-thread.ts";
import { type Bcrypt, Passwords } from "./passwords.ts";

describe("bcrypt in a worker thread", () => {
  const bcrypt = new BcryptThread();
  const passwords = new Passwords(bcrypt, seededRandom(1), 4);
  after(() => bcrypt.close());

  test("a password matches only its own hash", async () => {
    const [first, second] = await Promise.all([passwords.hash("secret"), passwords.hash("secret")]);
    assert.match(first, /^\$2a\$04\$/);
    assert.notEqual(first, second, "salted");
    assert.equal(await passwords.matches("secret", first), true);
    assert.equal(await passwords.matches("secret", second), true);
    assert.equal(await passwords.matches("Secret", first), false);
  });

  // Both hashes are from a snapshot of etcd 3.4.23, after `etcdctl user add`.
  test("passwords match the hashes that etcd has created", async () => {
    assert.equal(
      await passwords.matches(
        "contraseña",
        "$2a$10$WLxve0VoXZFfHe9LeLUIZ.9mm4RuhNbS5uLU5b/WBUih8y/8kCHEW",
      ),
      true,
    );
    assert.equal(
      await passwords.matches(
        "x".repeat(80),
        "$2a$10$iCuMfkho6vyDnslOUfUs.u/wnc.ACZhqPwWVbXYm0b2Cp4jm6uzTC",
      ),
      true,
    );
  });

  test("a new thread replaces one that has failed", async () => {
    await assert.rejects(bcrypt.hash("secret", "no setting"), /Invalid salt/);
    assert.equal(await passwords.matches("secret", await passwords.hash("secret")), true);
  });
});

test("a malformed or too costly hash matches nothing and costs nothing", async () => {
  const passwords = new Passwords(
    { hash: () => assert.fail("bcrypt was called") },
    seededRandom(1),
    4,
  );
  const rest = "a".repeat(53);
  for (const hash of ["", "$2a$10$abc", `$2a$03$${rest}`, `$2a$17$${rest}`, `$2a$31$${rest}`]) {
    assert.equal(await passwords.matches("secret", hash), false);
  }
});

test("only a limited number of passwords wait to be hashed", async () => {
  const bcrypt: Bcrypt = { hash: async () => "hash" };
  const passwords = new Passwords(bcrypt, seededRandom(1), 4);
  const waiting = Array.from({ length: 64 }, () => passwords.hash("secret"));
  await assert.rejects(passwords.hash("secret"), /too many requests/);
  await Promise.all(waiting);
  assert.equal(await passwords.hash("secret"), "hash");
});
