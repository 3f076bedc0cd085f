apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  db.sh: |
    set -e
    B=/usr/lib/postgresql/15/bin
    if [ ! -d /tmp/pg ]; then
      $B/initdb -D /tmp/pg -A trust -U postgres --no-sync >/dev/null
      echo 'host all all all trust' >>/tmp/pg/pg_hba.conf
    fi
    exec $B/postgres -D /tmp/pg -k /tmp -c listen_addresses='*' -c fsync=off -c shared_buffers=16MB
  php.ini: |
    extension=pgsql
    display_errors=Off
  config.php: |
    <?php
    $db = @pg_pconnect('host=db user=postgres connect_timeout=2 tcp_user_timeout=2000');
    if (!$db) {
        http_response_code(503);
        exit("no database\n");
    }
  index.php: |
    <?php
    require '/app/config.php';
    $rows = @pg_query($db, 'select now()');
    if (!$rows) {
        http_response_code(503);
        exit("query failed\n");
    }
    echo pg_fetch_result($rows, 0, 0), "\n";
  heartbeat.php: |
    <?php
    require '/app/config.php';
    echo "alive\n";
  ping.php: |
    <?php
    echo "ok\n";
  httpd.conf: |
    ServerName localhost
    ServerRoot /tmp
    Listen 8080
    PidFile /tmp/httpd.pid
    ErrorLog /tmp/error.log
    LoadModule mpm_prefork_module /usr/lib/apache2/modules/mod_mpm_prefork.so
    LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
    LoadModule dir_module /usr/lib/apache2/modules/mod_dir.so
    LoadModule php_module /usr/lib/apache2/modules/libphp8.2.so
    PHPIniDir /app
    User www-data
    Group www-data
    StartServers 8
    MinSpareServers 8
    MaxSpareServers 45
    MaxRequestWorkers 45
    KeepAlive Off
    DocumentRoot /app
    DirectoryIndex index.php
    <FilesMatch "\.php$">
      SetHandler application/x-httpd-php
    </FilesMatch>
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
      terminationGracePeriodSeconds: 5
      containers:
        - name: postgres
          image: servers:1
          workingDir: /app
          command:
            - sh
            - /app/db.sh
          ports:
            - containerPort: 5432
          securityContext:
            runAsUser: 999
          readinessProbe:
            tcpSocket:
              port: 5432
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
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
  name: db
spec:
  selector:
    app: db
  ports:
    - name: postgres
      port: 5432
      targetPort: 5432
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
          workingDir: /app
          command:
            - apache2
            - "-f"
            - /app/httpd.conf
            - "-DFOREGROUND"
          ports:
            - containerPort: 8080
          readinessProbe:
            httpGet:
              path: /ping.php
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          startupProbe:
            httpGet:
              path: /heartbeat.php
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /heartbeat.php
              port: 8080
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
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
