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
    import java.util.concurrent.ConcurrentHashMap;

    public class App {
      public static void main(String[] args) throws Exception {
        var routes = new ConcurrentHashMap<String, String>();
        routes.put("GET /health", "up");
        routes.put("GET /", "profile");
        Server server = new Server(8080);
        StatisticsHandler graceful = new StatisticsHandler();
        graceful.setHandler(new AbstractHandler() {
          public void handle(String path, Request base, HttpServletRequest req, HttpServletResponse res) throws IOException {
            base.setHandled(true);
            req.getInputStream().readAllBytes();
            if (path.equals("/ready")) {
              res.setStatus(routes.containsKey("PUT /") ? 200 : 503);
              return;
            }
            String answer = routes.get(req.getMethod() + " " + path);
            if (leaving) res.setHeader("Connection", "close");
            if (answer == null) res.setStatus(405);
            else res.getWriter().println(answer);
          }
        });
        server.setHandler(graceful);
        server.setStopTimeout(5000);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
          leaving = true;
          try { Thread.sleep(2000); server.stop(); } catch (Exception e) { e.printStackTrace(); }
        }));
        server.start();
        Thread.sleep(4000); // the rest of the initialization
        routes.put("PUT /", "updated");
        server.join();
      }

      static volatile boolean leaving;
    }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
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
            - "/usr/share/java/jetty9-server.jar:/usr/share/java/jetty9-http.jar:/usr/share/java/jetty9-io.jar:/usr/share/java/jetty9-util.jar:/usr/share/java/servlet-api.jar"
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
