apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  App.java: |
    import java.io.*;
    import javax.servlet.http.*;
    import org.eclipse.jetty.server.*;
    import org.eclipse.jetty.server.handler.*;

    public class App {
      public static void main(String[] args) throws Exception {
        Server server = new Server(8080);
        Handler pages = new AbstractHandler() {
          public void handle(String path, Request base, HttpServletRequest req, HttpServletResponse res) throws IOException {
            base.setHandled(true);
            if (!path.equals("/healthz")) {
              try {
                Thread.sleep(3200); // builds an archive
              } catch (InterruptedException e) {
                throw new IOException(e);
              }
            }
            if (new File("/tmp/draining").exists()) res.setHeader("Connection", "close");
            res.getWriter().println("ok");
          }
        };
        server.setHandler(pages);
        server.setStopAtShutdown(true);
        server.setStopTimeout(10000);
        server.start();
        server.join();
      }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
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
            - "/usr/share/java/jetty9-server.jar:/usr/share/java/jetty9-http.jar:/usr/share/java/jetty9-io.jar:/usr/share/java/jetty9-util.jar:/usr/share/java/servlet-api.jar"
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
                  - "touch /tmp/draining; sleep 2"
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
