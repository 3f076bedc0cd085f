apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  App.java: |
    import jakarta.servlet.http.*;
    import java.io.IOException;
    import java.util.concurrent.*;
    import org.apache.catalina.core.StandardWrapper;
    import org.apache.catalina.startup.Tomcat;

    public class App {
      // An embedded data grid. Unless told otherwise it stops itself when the JVM exits.
      static class Grid {
        final ConcurrentHashMap<String, Integer> map = new ConcurrentHashMap<>();
        volatile boolean active = true;
        Grid(boolean ownHook) {
          if (ownHook) Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
        }
        int increment(String key) {
          if (!active) throw new IllegalStateException("the grid has been stopped");
          return map.merge(key, 1, Integer::sum);
        }
        void stop() { active = false; }
      }

      static void pause(long ms) {
        try { Thread.sleep(ms); } catch (InterruptedException e) { Thread.currentThread().interrupt(); }
      }

      public static void main(String[] args) throws Exception {
        Grid grid = new Grid(true);
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir("/tmp/tomcat");
        tomcat.setPort(8080);
        var connector = tomcat.getConnector();
        var context = tomcat.addContext("", null);
        var leaving = new java.util.concurrent.atomic.AtomicBoolean();
        var servlet = (StandardWrapper) Tomcat.addServlet(context, "app", new HttpServlet() {
          protected void doGet(HttpServletRequest req, HttpServletResponse res) throws IOException {
            if (req.getRequestURI().equals("/health")) return;
            pause(100);
            int visits = grid.increment("visits");
            if (leaving.get()) res.setHeader("Connection", "close");
            res.getWriter().println(visits);
          }
        });
        context.addServletMappingDecoded("/", "app");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
          // Serve until traffic has moved away, finish what is running, then release resources.
          leaving.set(true);
          pause(4000);
          connector.pause();
          for (int i = 0; i < 100 && servlet.getCountAllocated() > 0; i++) pause(50);
          try { tomcat.stop(); } catch (Exception e) { e.printStackTrace(); }
          grid.stop();
        }));
        tomcat.start();
        tomcat.getServer().await();
      }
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
            - "/usr/share/java/tomcat10-embed-core.jar:/usr/share/java/tomcat10-annotations-api.jar"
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
