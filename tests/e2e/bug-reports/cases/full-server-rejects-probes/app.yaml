apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  Main.java: |
    import java.io.IOException;
    import java.util.concurrent.Semaphore;
    import javax.servlet.http.*;
    import org.apache.http.client.config.RequestConfig;
    import org.apache.http.client.methods.HttpGet;
    import org.apache.http.impl.client.*;
    import org.eclipse.jetty.server.*;
    import org.eclipse.jetty.server.handler.*;

    public class Main {
      static final Semaphore slots = new Semaphore(8);
      static final CloseableHttpClient http = HttpClients.custom()
          .setMaxConnPerRoute(8).setMaxConnTotal(8).disableAutomaticRetries()
          .setDefaultRequestConfig(RequestConfig.custom().setConnectionRequestTimeout(100)
              .setConnectTimeout(500).setSocketTimeout(1800).build()).build();

      static String tariff() throws IOException {
        return http.execute(new HttpGet("http://tariffs:8080/"), new BasicResponseHandler());
      }

      static class Api extends AbstractHandler {
        public void handle(String path, Request base, HttpServletRequest req, HttpServletResponse res) throws IOException {
          base.setHandled(true);
          if (!slots.tryAcquire()) { res.setStatus(503); return; }
          try {
            String body = path.equals("/healthz") ? "ok" : tariff();
            res.getWriter().println(body);
          } catch (IOException e) {
            res.setStatus(502);
          } finally {
            slots.release();
          }
        }
      }

      public static void main(String[] args) throws Exception {
        try { tariff(); } catch (IOException e) { System.err.println("warm-up: " + e); }
        Server server = new Server(8080);
        StatisticsHandler stats = new StatisticsHandler();
        stats.setHandler(new Api());
        server.setHandler(stats);
        server.setStopTimeout(5000);
        server.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
          try {
            server.getConnectors()[0].getConnectionFactory(HttpConnectionFactory.class)
                .getHttpConfiguration().setPersistentConnectionsEnabled(false);
            Thread.sleep(2000);
            server.stop();
          } catch (Exception e) { e.printStackTrace(); }
        }));
        server.join();
      }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 20
      volumes: [{name: app, configMap: {name: web}}]
      containers:
      - name: web
        image: servers:1
        command: [java, -Xmx96m, "-XX:TieredStopAtLevel=1", -cp, "/usr/share/java/jetty9-server.jar:/usr/share/java/jetty9-http.jar:/usr/share/java/jetty9-io.jar:/usr/share/java/jetty9-util.jar:/usr/share/java/servlet-api.jar:/usr/share/java/httpclient.jar:/usr/share/java/httpcore.jar:/usr/share/java/commons-logging.jar:/usr/share/java/commons-codec.jar", /app/Main.java]
        resources: {requests: {cpu: 10m}}
        volumeMounts: [{name: app, mountPath: /app}]
        lifecycle: {preStop: {exec: {command: [sleep, "3"]}}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
        startupProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1, failureThreshold: 90}
        livenessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 3}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{name: http, port: 8080, targetPort: 8080}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: tariffs}
data:
  server.js: |
    let closing = false;
    const server = require("http").createServer((req, res) => {
      if (closing) res.setHeader("Connection", "close");
      res.end(JSON.stringify({zone: "EU", cents: 490}));
    });
    server.keepAliveTimeout = 60000;
    server.listen(8080);
    process.on("SIGTERM", () => {
      closing = true;
      setTimeout(() => server.close(() => process.exit(0)), 2000);
    });
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: tariffs}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: tariffs}}
  template:
    metadata: {labels: {app: tariffs}}
    spec:
      terminationGracePeriodSeconds: 20
      volumes: [{name: app, configMap: {name: tariffs}}]
      containers:
      - name: tariffs
        image: servers:1
        command: [node, /app/server.js]
        resources: {requests: {cpu: 10m}}
        volumeMounts: [{name: app, mountPath: /app}]
        lifecycle: {preStop: {exec: {command: [sleep, "3"]}}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
---
apiVersion: v1
kind: Service
metadata: {name: tariffs}
spec:
  selector: {app: tariffs}
  ports: [{name: http, port: 8080, targetPort: 8080}]
