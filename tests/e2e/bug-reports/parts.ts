// The cases take hours. They are spread over the files `cases-N.test.ts`, because `--resume` repeats
// a whole file.
import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { basename } from "node:path";
import { after, before, describe, test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { checkFlaw, checkTwin, listCases, provideImage } from "./rebuilds.ts";

/** Debian's packages in the image `servers:1`. */
const PACKAGES = [
  "bash",
  "curl",
  "procps",
  "netbase",
  "tini",
  "supervisor",
  "nginx",
  "haproxy",
  "apache2",
  "libapache2-mod-php8.2",
  "php8.2-fpm",
  "php8.2-redis",
  "php8.2-pgsql",
  "php8.2-curl",
  "caddy",
  "webhook",
  "docker-registry",
  "prometheus-pushgateway",
  "openjdk-17-jre-headless",
  "libtomcat10-embed-java",
  "libjetty9-java",
  "libhikaricp-java",
  "libpostgresql-jdbc-java",
  "libhttpclient-java",
  "puma",
  "unicorn",
  "ruby-sinatra",
  "ruby-pg",
  "ruby-redis",
  "gunicorn",
  "uvicorn",
  "uwsgi-core",
  "uwsgi-plugin-python3",
  "python3-flask",
  "python3-fastapi",
  "python3-aiohttp",
  "python3-requests",
  "python3-redis",
  "python3-celery",
  "python3-psycopg2",
  "python3-sqlalchemy",
  "nodejs",
  "node-express",
  "node-pg",
  "node-redis",
  "node-http-proxy",
  "node-ws",
  "redis-server",
  "postgresql-15",
  "pgbouncer",
];

/**
 * Defines the tests of one file's share of the cases. Every case belongs to exactly one file.
 * @param file the path of the calling file
 */
export function testPart(file: string): void {
  const files = globSync("cases-*.test.ts", { cwd: import.meta.dirname }).sort();
  const part = files.indexOf(basename(file));
  assert.notEqual(part, -1, `${file} must be named cases-N.test.ts`);
  const names = listCases().filter((_, index) => index % files.length === part);

  describe(`rebuilt bug reports, part ${part + 1} of ${files.length}`, () => {
    const cluster = new TestCluster("bug-reports");
    before(() => provideImage(cluster, PACKAGES));
    after(() => cluster.destroy());

    for (const name of names) {
      test(`${name} gets its cause`, () => checkFlaw(cluster, name));
      test(`${name} passes once it is repaired`, () => checkTwin(cluster, name));
    }
  });
}
