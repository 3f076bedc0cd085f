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
    import org.apache.http.client.config.RequestConfig;
    import org.apache.http.client.methods.*;
    import org.apache.http.impl.client.*;
    import org.apache.http.util.EntityUtils;

    public class App {
      static final CloseableHttpClient client = HttpClients.custom()
          .setMaxConnPerRoute(20).setMaxConnTotal(20).disableAutomaticRetries()
          .setDefaultRequestConfig(RequestConfig.custom()
              .setConnectTimeout(1000).setSocketTimeout(2000).setConnectionRequestTimeout(1000).build())
          .build();
      static final String STORE = "http://store-0.store." + System.getenv("NAMESPACE") + ".svc.cluster.local:8080/vertices";

      public static void main(String[] args) throws Exception {
        org.apache.tomcat.util.modeler.Registry.disableRegistry();
        // Keeps users' scripts from starting programs.
        System.setSecurityManager(new SecurityManager() {
          public void checkPermission(java.security.Permission p) {}
          public void checkExec(String command) { throw new SecurityException(command); }
        });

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
            try (CloseableHttpResponse answer = client.execute(new HttpGet(STORE))) {
              res.setStatus(answer.getStatusLine().getStatusCode());
              res.getWriter().print(EntityUtils.toString(answer.getEntity()));
            } catch (IOException e) {
              res.setStatus(502);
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
  backend.js: |
    const fs = require('fs');
    const server = require('http').createServer((req, res) => {
      setTimeout(() => {
        if (fs.existsSync('/tmp/draining')) res.setHeader('Connection', 'close');
        res.end('ok\n');
      }, req.url === '/healthz' ? 0 : 10);
    });
    server.keepAliveTimeout = 120000;
    server.listen(8080);
    process.on('SIGTERM', () => {
      server.close(() => process.exit(0));
      server.closeIdleConnections();
    });
  java.security: |
    networkaddress.cache.negative.ttl=1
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
            - "-Djava.security.manager=allow"
            - "-Djava.security.properties=/app/java.security"
            - "-cp"
            - "/usr/share/java/tomcat10-embed-core.jar:/usr/share/java/tomcat10-annotations-api.jar:/usr/share/java/httpclient.jar:/usr/share/java/httpcore.jar:/usr/share/java/commons-logging.jar:/usr/share/java/commons-codec.jar"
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
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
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
kind: StatefulSet
metadata:
  name: store
spec:
  replicas: 1
  serviceName: store
  selector:
    matchLabels:
      app: store
  template:
    metadata:
      labels:
        app: store
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: store
          image: servers:1
          command:
            - "node"
            - "/app/backend.js"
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
  name: store
spec:
  clusterIP: None
  selector:
    app: store
  ports:
    - name: http
      port: 8080
      targetPort: 8080
