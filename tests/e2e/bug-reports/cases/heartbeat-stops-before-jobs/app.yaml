apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  Main.java: |
    import com.sun.net.httpserver.*;
    import com.zaxxer.hikari.*;
    import java.net.*;
    import java.sql.*;
    import java.util.*;
    import java.util.concurrent.*;

    public class Main {
      static HikariDataSource db;
      static final String ME = UUID.randomUUID().toString();
      static final int SLOTS = 500;
      static final Semaphore free = new Semaphore(SLOTS);

      static List<Long> sql(String text, Object... args) throws SQLException {
        try (Connection c = db.getConnection(); PreparedStatement s = c.prepareStatement(text)) {
          for (int i = 0; i < args.length; i++) s.setObject(i + 1, args[i]);
          List<Long> out = new ArrayList<>();
          if (s.execute()) for (ResultSet r = s.getResultSet(); r.next(); ) out.add(r.getLong(1));
          return out;
        }
      }

      static Runnable logged(Callable<?> work) {
        return () -> { try { work.call(); } catch (Exception e) { System.err.println(e); } };
      }

      static void stop(ExecutorService pool, int seconds) throws InterruptedException {
        pool.shutdown();
        pool.awaitTermination(seconds, TimeUnit.SECONDS);
      }

      static void route(HttpServer server, String prefix, boolean post) {
        server.createContext(prefix, x -> {
          int status; String body = "";
          try {
            x.getRequestBody().readAllBytes();
            long id = Long.parseLong(x.getRequestURI().getPath().substring(prefix.length()));
            if (!x.getRequestMethod().equals(post ? "POST" : "GET")) status = 405;
            else if (post) { sql("insert into tasks (account) values (?)", id); status = 202; }
            else {
              long n = sql("select count(*) from statements where account = ?", id).get(0);
              status = n == 0 ? 404 : 200; body = "" + n;
            }
          } catch (NumberFormatException e) { status = 400;
          } catch (SQLException e) { status = 503; }
          if (draining) x.getResponseHeaders().set("Connection", "close");
          x.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
          if (!body.isEmpty()) x.getResponseBody().write(body.getBytes());
          x.close();
        });
      }

      static volatile boolean draining;

      static Runnable web(HttpServer server) {
        route(server, "/statements/", true);
        route(server, "/done/", false);
        return logged(() -> { draining = true; Thread.sleep(2000); server.stop(2); return null; });
      }

      static Object render(long task) throws Exception {
        try {
          Thread.sleep(8000); // the typesetting service
          return sql("with t as (update tasks set finished = true where id = ? returning account) insert into statements select account from t", task);
        } finally { free.release(); }
      }

      static Runnable worker() {
        ExecutorService tasks = Executors.newCachedThreadPool();
        ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor();
        ScheduledExecutorService housekeeper = Executors.newSingleThreadScheduledExecutor();
        poller.scheduleWithFixedDelay(logged(() -> {
          Thread.sleep(ThreadLocalRandom.current().nextInt(200));
          for (long task : sql("update tasks set owner = ?, heartbeat = now() where id in (select id from tasks where owner is null and not finished order by id limit ? for update skip locked) returning id", ME, Math.min(50, free.availablePermits()))) {
            free.acquire();
            tasks.execute(logged(() -> render(task)));
          }
          return null;
        }), 0, 50, TimeUnit.MILLISECONDS);
        poller.scheduleWithFixedDelay(logged(() -> sql("update tasks set owner = null where id in (select id from tasks where not finished and owner is not null and heartbeat < now() - interval '4 seconds' for update skip locked)")), 1, 1, TimeUnit.SECONDS);
        housekeeper.scheduleWithFixedDelay(logged(() -> sql("update tasks set heartbeat = now() where owner = ? and not finished", ME)), 1, 1, TimeUnit.SECONDS);
        return logged(() -> {
          stop(poller, 2);
          stop(housekeeper, 2);
          stop(tasks, 14);
          return null;
        });
      }

      public static void main(String[] args) throws Exception {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        db = new HikariDataSource();
        db.setJdbcUrl("jdbc:postgresql://db/postgres?user=postgres&connectTimeout=2&socketTimeout=2");
        db.setMaximumPoolSize(5);
        db.setConnectionTimeout(2000);
        while (true) try { sql("select 1"); break; } catch (Exception e) { Thread.sleep(1000); }
        HttpServer server = HttpServer.create(new InetSocketAddress(8080), 128);
        server.setExecutor(Executors.newFixedThreadPool(8));
        server.createContext("/ready", x -> { x.sendResponseHeaders(200, -1); x.close(); });
        Runnable shutdown = args[0].equals("web") ? web(server) : worker();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> { shutdown.run(); db.close(); }));
        server.start();
      }
    }
  db.sh: |
    set -e
    export PATH=$PATH:/usr/lib/postgresql/15/bin
    initdb -D /tmp/pg -U postgres -A trust --no-sync >/dev/null
    echo 'host all all all trust' >> /tmp/pg/pg_hba.conf
    postgres --single -D /tmp/pg postgres < /app/schema.sql >/dev/null
    exec postgres -D /tmp/pg -c listen_addresses='*' -c unix_socket_directories=/tmp -c shared_buffers=16MB
  schema.sql: |
    create table tasks (id bigserial primary key, account bigint not null, owner text, heartbeat timestamptz, finished boolean not null default false);
    create index on tasks (id) where not finished;
    create table statements (account bigint not null);
    create index on statements (account);
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: db}
spec:
  replicas: 1
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: db
          image: servers:1
          command: ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "bash", "/app/db.sh"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 2, timeoutSeconds: 2}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: web
          image: servers:1
          command: ["java", "-Xmx96m", "-Xss256k", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", "/usr/share/java/HikariCP.jar:/usr/share/java/postgresql.jar:/usr/share/java/slf4j-api.jar", "/app/Main.java", "web"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
          lifecycle: {preStop: {exec: {command: [sleep, "4"]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker}
spec:
  replicas: 2
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: worker
          image: servers:1
          command: ["java", "-Xmx96m", "-Xss256k", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", "/usr/share/java/HikariCP.jar:/usr/share/java/postgresql.jar:/usr/share/java/slf4j-api.jar", "/app/Main.java", "worker"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
