apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  App.java: |
    import jakarta.servlet.http.*;
    import java.io.*;
    import org.apache.catalina.Context;
    import org.apache.catalina.startup.Tomcat;
    import com.zaxxer.hikari.*;
    import java.sql.*;

    public class App {
      static HikariDataSource pool;

      public static void main(String[] args) throws Exception {
        HikariConfig config = new HikariConfig();
        config.setDriverClassName("org.postgresql.Driver");
        config.setJdbcUrl("jdbc:postgresql://db:5432/postgres");
        config.setUsername("postgres");
        config.setMaximumPoolSize(16);
        config.setConnectionTimeout(1000);
        config.setValidationTimeout(500);
        config.setInitializationFailTimeout(60000);
        pool = new HikariDataSource(config);

        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir("/tmp/tomcat");
        tomcat.setPort(8080);
        tomcat.getConnector();

        Context ctx = tomcat.addContext("", null);
        Tomcat.addServlet(ctx, "main", new HttpServlet() {

          protected void doGet(HttpServletRequest req, HttpServletResponse res) throws IOException {
            if (new File("/tmp/draining").exists()) res.setHeader("Connection", "close");
            if (req.getRequestURI().equals("/healthz")) {
              res.getWriter().println("up");
              return;
            }
            try (Connection c = pool.getConnection();
                 Statement s = c.createStatement();
                 ResultSet rows = s.executeQuery("select now(), pg_sleep(0.2)")) {
              rows.next();
              res.getWriter().println(rows.getString(1));
            } catch (SQLException e) {
              res.setStatus(503);
              res.getWriter().println(e);
            }

          }
        }).setLoadOnStartup(1);
        ctx.addServletMappingDecoded("/", "main");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
          try {
            tomcat.getConnector().getProtocolHandler().closeServerSocketGraceful();
            tomcat.stop();
          } catch (Exception e) {
            e.printStackTrace();
          }
        }));
        tomcat.start();
        tomcat.getServer().await();
      }
    }
  db.sh: |
    set -e
    PATH=/usr/lib/postgresql/15/bin:$PATH
    if [ ! -f /tmp/pg/PG_VERSION ]; then
      initdb -D /tmp/pg -A trust -U postgres --no-sync --locale=C
      echo 'host all all all trust' >> /tmp/pg/pg_hba.conf
    fi
    exec postgres -D /tmp/pg -k /tmp -c listen_addresses='*' -c shared_buffers=16MB -c fsync=off
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: web
          image: servers:1
          command:
            - "java"
            - "-XX:TieredStopAtLevel=1"
            - "-XX:+UseSerialGC"
            - "-Xmx128m"
            - "-cp"
            - "/usr/share/java/tomcat10-embed-core.jar:/usr/share/java/tomcat10-annotations-api.jar:/usr/share/java/HikariCP.jar:/usr/share/java/postgresql.jar:/usr/share/java/slf4j-api.jar:/usr/share/java/slf4j-simple.jar"
            - "/app/App.java"
          ports:
            - containerPort: 8080
          readinessProbe:
            httpGet:
              path: /healthz
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - "sh"
                  - "-c"
                  - "touch /tmp/draining; sleep 3"
          volumeMounts:
            - name: app
              mountPath: /app
      volumes:
        - name: app
          configMap:
            name: app
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
    - name: http
      port: 8080
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: db
  template:
    metadata:
      labels:
        app: db
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: db
          image: servers:1
          command:
            - "sh"
            - "/app/db.sh"
          ports:
            - containerPort: 5432
          readinessProbe:
            tcpSocket:
              port: 5432
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - "sh"
                  - "-c"
                  - "sleep 3"
          securityContext:
            runAsUser: 999
            runAsGroup: 999
          volumeMounts:
            - name: app
              mountPath: /app
      volumes:
        - name: app
          configMap:
            name: app
---
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector:
    app: db
  ports:
    - name: postgres
      port: 5432
      targetPort: 5432
