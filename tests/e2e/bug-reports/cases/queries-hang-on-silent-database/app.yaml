apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  App.java: |
    import java.io.IOException;
    import javax.servlet.http.*;
    import org.eclipse.jetty.server.*;
    import org.eclipse.jetty.server.handler.*;
    import com.zaxxer.hikari.*;

    public class App {
      public static void main(String[] args) throws Exception {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:postgresql://db:5432/postgres?sslmode=disable");
        config.setUsername("app");
        config.setMaximumPoolSize(10);
        config.setConnectionTimeout(1000);
        config.setValidationTimeout(500);
        config.setInitializationFailTimeout(-1);
        HikariDataSource pool = new HikariDataSource(config);
        Server server = new Server(8080);
        StatisticsHandler graceful = new StatisticsHandler();
        graceful.setHandler(new AbstractHandler() {
          public void handle(String path, Request base, HttpServletRequest req, HttpServletResponse res) throws IOException {
            base.setHandled(true);
            if (path.equals("/health")) return;
            try (var db = pool.getConnection(); var query = db.createStatement()) {
              query.execute("select pg_sleep(0.15)");
              res.getWriter().println("ok");
            } catch (java.sql.SQLException e) {
              res.setStatus(503);
            }
          }
        });
        server.setHandler(graceful);
        server.setStopTimeout(5000);
        server.setStopAtShutdown(true);
        while (true) {
          try (var db = pool.getConnection()) { break; } catch (java.sql.SQLException e) { Thread.sleep(200); }
        }
        server.start();
        server.join();
      }
    }
  db.sh: |
    set -e
    PATH=/usr/lib/postgresql/15/bin:$PATH
    [ -d /tmp/data ] || initdb -D /tmp/data -U app -A trust --no-sync >/dev/null
    echo 'host all all all trust' > /tmp/data/pg_hba.conf
    exec postgres -D /tmp/data -h '*' -k /tmp -c fsync=off -c shared_buffers=16MB
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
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
            - "/usr/share/java/jetty9-server.jar:/usr/share/java/jetty9-http.jar:/usr/share/java/jetty9-io.jar:/usr/share/java/jetty9-util.jar:/usr/share/java/servlet-api.jar:/usr/share/java/HikariCP.jar:/usr/share/java/postgresql.jar:/usr/share/java/slf4j-api.jar:/usr/share/java/slf4j-nop.jar"
            - "/app/App.java"
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - containerPort: 8080
          readinessProbe:
            httpGet:
              path: /health
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 2
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          volumeMounts:
            - name: code
              mountPath: /app
      volumes:
        - name: code
          configMap:
            name: code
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  replicas: 1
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
          securityContext:
            runAsUser: 65534
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - containerPort: 5432
          readinessProbe:
            tcpSocket:
              port: 5432
            periodSeconds: 1
            timeoutSeconds: 2
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          volumeMounts:
            - name: code
              mountPath: /app
      volumes:
        - name: code
          configMap:
            name: code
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
