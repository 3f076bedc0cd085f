apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  Main.java: |
    import jakarta.servlet.http.*;
    import java.io.IOException;
    import java.nio.file.*;
    import org.apache.catalina.Context;
    import org.apache.catalina.connector.Connector;
    import org.apache.catalina.startup.Tomcat;

    public class Main {
      static final String SOCKET = "/run/app/http.sock";

      public static void main(String[] args) throws Exception {
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(Files.createTempDirectory("tomcat").toString());
        Connector connector = new Connector();
        connector.setProperty("unixDomainSocketPath", SOCKET);
        connector.setThrowOnFailure(true);
        tomcat.setConnector(connector);
        Context context = tomcat.addContext("", null);
        Tomcat.addServlet(context, "api", new HttpServlet() {
          protected void doGet(HttpServletRequest req, HttpServletResponse res) throws IOException {
            res.getWriter().println(req.getRequestURI().equals("/healthz") ? "ok" : "3 permits open");
          }
        });
        context.addServletMappingDecoded("/", "api");
        try {
          tomcat.start();
        } catch (Exception e) {
          e.printStackTrace();
          System.exit(1);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
          try { tomcat.stop(); tomcat.destroy(); } catch (Exception e) { e.printStackTrace(); }
        }));
        tomcat.getServer().await();
      }
    }
  haproxy.cfg: |
    global
      maxconn 500
      nbthread 1
      grace 3s
      hard-stop-after 6s
    defaults
      mode http
      timeout connect 500ms
      timeout client 30s
      timeout server 2s
      retries 0
    frontend http
      bind :8080
      http-after-response set-header Connection close if { stopping }
      default_backend app
    backend app
      option http-server-close
      server tomcat unix@/run/app/http.sock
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
      volumes: [{name: app, configMap: {name: web}}, {name: run, emptyDir: {}}]
      containers:
      - name: web
        image: servers:1
        command: [java, -Xmx96m, "-XX:TieredStopAtLevel=1", -cp, "/usr/share/java/tomcat10-embed-core.jar:/usr/share/java/tomcat10-annotations-api.jar", /app/Main.java]
        resources: {requests: {cpu: 10m}}
        volumeMounts: [{name: app, mountPath: /app}, {name: run, mountPath: /run/app}]
        lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
      - name: proxy
        image: servers:1
        command: [haproxy, -db, -f, /app/haproxy.cfg]
        resources: {requests: {cpu: 10m}}
        volumeMounts: [{name: app, mountPath: /app}, {name: run, mountPath: /run/app}]
        lifecycle: {preStop: {exec: {command: [sh, -c, "sleep 3; kill -USR1 1; sleep 6"]}}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{name: http, port: 8080, targetPort: 8080}]
