import assert from "node:assert/strict";
import { test } from "node:test";
import { hasFormat } from "./formats.ts";

/** What upstream accepts and rejects for each format. Surprising results are marked. */
const FORMATS: Record<string, { yes: string[]; no: string[] }> = {
  byte: { yes: ["aGk=", "aGVsbG8="], no: ["", "aGk", "a==="] },
  cidr: { yes: ["10.0.0.0/8", "10.0.0.1/08", "::/128"], no: ["10.0.0.0", "10.0.0.0/33", "::/129"] },
  creditcard: {
    yes: ["4111 1111 1111 1111", "378282246310005"],
    no: ["4111111111111112", "1234567812345670"],
  },
  date: { yes: ["2024-02-29", "0000-02-29"], no: ["2023-02-29", "1900-02-29", "2024-1-01"] },
  "date-time": {
    yes: ["2024-02-29T12:00:00Z", "2024-02-29t12:00:00.5+01:00"],
    no: [
      "2024-02-29T24:00:00Z",
      "2024-02-29T12:00:60Z",
      "2024-02-29 12:00:00Z",
      "2024-02-29T12:00:00",
    ],
  },
  duration: {
    yes: ["90m", "-1.5h", "0", "30D", "5 Days", "2 wk", "1h 30m", " 3 min ", "99999999h"],
    no: ["", "soon", "5", "1.5d", "1.5 days", "3 moons", "99999999999999999999s"],
  },
  email: {
    yes: [
      "ada@example.com",
      "Ada <ada@b>",
      '"a b"@c',
      "ada@[10.0.0.1]",
      "ada@b (her)",
      "all: ada@b;",
    ],
    no: ["ada", "ada@", "a..b@c", "a b@c", "ada@[b]", "a@b,c@d"],
  },
  hexcolor: { yes: ["#fff", "C0FFEE"], no: ["#ffff", "red"] },
  hostname: {
    yes: ["a.example.com", "a-b", "ü.de"],
    no: ["-a.com", "x_y.com", "a.com.", "my-host" /* odd */, `${"a".repeat(64)}.com`],
  },
  ipv4: { yes: ["10.0.0.1", "010.0.0.1", "::ffff:10.0.0.1"], no: ["10.0.0", "10.0.0.256", "::1"] },
  ipv6: { yes: ["::1", "::ffff:10.0.0.1"], no: ["10.0.0.1", "fe80::1%eth0", "1::2::3"] },
  isbn: { yes: ["978-0321751041", "0-8044-2957-X"], no: ["9780321751042", "0321751044"] },
  mac: {
    yes: [
      "00:11:22:33:44:55",
      "00-11-22-33-44-55",
      "0011.2233.4455",
      "001122334455",
      "00:11:22:33:44:55:66:77",
    ],
    no: ["00:11:22:33:44", "00:11-22:33:44:55", "0011.2233"],
  },
  password: { yes: ["", "anything"], no: [] },
  rgbcolor: { yes: ["rgb(0,128,255)", "rgb( 1 , 2 , 3 )"], no: ["rgb(256,0,0)", "rgb(1,2)"] },
  ssn: { yes: ["123-45-6789"], no: ["123456789"] },
  uri: {
    yes: [
      "https://a.b/c?d=%",
      "/path",
      "mailto:ada",
      "http://[::1]:80/",
      "http://ada:pw@b/",
      "db://a:1,b:2/x",
    ],
    no: [
      "",
      "path",
      "http://a b/",
      "http://a/%zz",
      "http://a:b/",
      "http://a:1,b:2/",
      "http://[10.0.0.1]/",
      "http://[::1]b/",
    ],
  },
  uuid: {
    yes: ["0f8fad5b-d9cb-469f-a165-70867728950e", "0F8FAD5BD9CB469FA16570867728950E"],
    no: ["0f8fad5b"],
  },
  uuid3: {
    yes: ["0f8fad5b-d9cb-369f-0165-70867728950e"],
    no: ["0f8fad5b-d9cb-469f-a165-70867728950e"],
  },
};

for (const [format, { yes, no }] of Object.entries(FORMATS)) {
  test(`format: ${format}`, () => {
    for (const text of yes) {
      assert.equal(hasFormat(format, text), true, `${JSON.stringify(text)} is valid`);
    }
    for (const text of no) {
      assert.equal(hasFormat(format, text), false, `${JSON.stringify(text)} is invalid`);
    }
  });
}

test("long strings are validated quickly", () => {
  for (const format of Object.keys(FORMATS)) {
    for (const part of [
      "a",
      "1",
      " ",
      "-",
      "1 ",
      "a.",
      "1a ",
      '"',
      "(",
      "a:",
      "%25",
      "=",
      "[",
      "@",
    ]) {
      hasFormat(format, part.repeat(50_000));
    }
  }
});
