// All cases take about three hours. They are spread over several test files, because `--resume`
// repeats a whole file.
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

/** The number of files `cases-N.test.ts`. */
const PART_COUNT = 6;

/** Defines the tests of one part of the cases. Parts are numbered from 1. */
export function testPart(part: number): void {
  const names = listCases().filter((_, index) => index % PART_COUNT === part - 1);

  describe(`rebuilt bug reports, part ${part} of ${PART_COUNT}`, () => {
    const cluster = new TestCluster("bug-reports");
    before(() => provideImage(cluster, PACKAGES));
    after(() => cluster.destroy());

    for (const name of names) {
      test(`${name} gets its cause`, () => checkFlaw(cluster, name));
      test(`${name} passes once it is repaired`, () => checkTwin(cluster, name));
    }
  });
}
