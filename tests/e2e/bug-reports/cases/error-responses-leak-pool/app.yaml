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

      public static void main(String[] args) throws Exception {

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
            try {
              CloseableHttpResponse answer = client.execute(new HttpGet("http://gateway:8080/servers"));
              int status = answer.getStatusLine().getStatusCode();
              if (status >= 400) {
                throw new IOException("compute API answered " + status);
              }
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
  haproxy.cfg: |
    global
      maxconn 500
      nbthread 1
    defaults
      mode http
      retries 0
      timeout connect 500ms
      timeout server 1500ms
      timeout client 120s
    frontend api
      bind :8080
      monitor-uri /healthz
      default_backend compute
    backend compute
      option http-server-close
      server compute compute:8080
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
  name: gateway
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: gateway
  template:
    metadata:
      labels:
        app: gateway
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: gateway
          image: servers:1
          command:
            - "haproxy"
            - "-db"
            - "-f"
            - "/app/haproxy.cfg"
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
                  - "sleep 3"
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
  name: gateway
spec:
  selector:
    app: gateway
  ports:
    - name: http
      port: 8080
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: compute
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: compute
  template:
    metadata:
      labels:
        app: compute
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: compute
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
  name: compute
spec:
  selector:
    app: compute
  ports:
    - name: http
      port: 8080
      targetPort: 8080
