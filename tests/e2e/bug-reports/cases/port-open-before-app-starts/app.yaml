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

    public class App {

      public static void main(String[] args) throws Exception {

        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir("/tmp/tomcat");
        tomcat.setPort(8080);
        tomcat.getConnector();

        Context ctx = tomcat.addContext("", null);
        Tomcat.addServlet(ctx, "main", new HttpServlet() {
          public void init() {
            try {
              Thread.sleep(8000); // wires the application's components
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          }

          protected void doGet(HttpServletRequest req, HttpServletResponse res) throws IOException {
            if (new File("/tmp/draining").exists()) res.setHeader("Connection", "close");
            if (req.getRequestURI().equals("/healthz")) {
              res.getWriter().println("up");
              return;
            }
            res.getWriter().println("hello");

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
            - "/usr/share/java/tomcat10-embed-core.jar:/usr/share/java/tomcat10-annotations-api.jar"
            - "/app/App.java"
          ports:
            - containerPort: 8080
          readinessProbe:
            tcpSocket:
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
