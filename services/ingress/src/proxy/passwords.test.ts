import assert from "node:assert/strict";
import { test } from "node:test";
import { PasswordChecks } from "./passwords.ts";

test("both MD5 schemes accept a password that isn't ASCII", async () => {
  // Written by `openssl passwd`, with -apr1 and with -1.
  for (const hash of [
    "$apr1$Aps8wJnv$Z5E7rHW67ZviQUMFDNz38/",
    "$1$Aps8wJnv$ZRVhrEy0Hf6wDtlW0ICrN0",
  ]) {
    const users = new Map([["ana", hash]]);
    const login = (text: string) =>
      new PasswordChecks().check(users, `Basic ${Buffer.from(text).toString("base64")}`);
    assert.equal(await login("ana:contraseña€"), "ana");
    assert.equal(await login("ana:contraseña¬"), undefined);
  }
});
