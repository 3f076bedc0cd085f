apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  Main.java: |
    import com.sun.net.httpserver.*;
    import java.io.IOException;
    import java.net.InetSocketAddress;
    import java.util.Map;
    import java.util.concurrent.*;

    public class Main {
      static final Map<String, Callable<String>> apis = new ConcurrentHashMap<>();

      static void reply(HttpExchange x, int status, String body) throws IOException {
        byte[] bytes = body.getBytes();
        x.sendResponseHeaders(status, bytes.length);
        x.getResponseBody().write(bytes);
        x.close();
      }

      public static void main(String[] args) throws Exception {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        apis.put("/stations", () -> { Thread.sleep(40); return "north,harbour,airport"; });
        apis.put("/lines", () -> "1,2,7");
        HttpServer server = HttpServer.create(new InetSocketAddress(8080), 128);
        server.setExecutor(Executors.newFixedThreadPool(32));
        server.createContext("/healthz", x -> reply(x, 200, "ok"));
        server.createContext("/", x -> {
          Callable<String> api = apis.get(x.getRequestURI().getPath());
          if (api == null) { reply(x, 404, "no such API"); return; }
          String body;
          try { body = api.call(); } catch (Exception e) { reply(x, 500, "error"); return; }
          reply(x, 200, body);
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
          for (String path : apis.keySet()) {
            apis.remove(path);
            try { Thread.sleep(700); } catch (InterruptedException e) { } // stands for releasing the API's resources
            System.out.println("undeployed " + path);
          }
          server.stop(3);
        }));
        server.start();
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
        command: [java, -Xmx96m, "-XX:TieredStopAtLevel=1", /app/Main.java]
        resources: {requests: {cpu: 10m}}
        volumeMounts: [{name: app, mountPath: /app}]
        lifecycle: {preStop: {exec: {command: [sleep, "3"]}}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{name: http, port: 8080, targetPort: 8080}]
