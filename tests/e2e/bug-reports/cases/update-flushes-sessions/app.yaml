apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  httpd.conf: |
    ServerName planboard
    ServerRoot /tmp
    DefaultRuntimeDir /tmp
    PidFile /tmp/httpd.pid
    Listen 8080
    LoadModule mpm_prefork_module /usr/lib/apache2/modules/mod_mpm_prefork.so
    LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
    LoadModule alias_module /usr/lib/apache2/modules/mod_alias.so
    LoadModule php_module /usr/lib/apache2/modules/libphp8.2.so
    User www-data
    Group www-data
    ErrorLog /dev/stderr
    StartServers 6
    MinSpareServers 4
    MaxSpareServers 12
    MaxRequestWorkers 32
    KeepAlive Off
    Timeout 10
    GracefulShutdownTimeout 8
    DocumentRoot /app
    AliasMatch ^/ /app/index.php
    SetHandler application/x-httpd-php
  php.ini: |
    extension=igbinary
    extension=redis
    display_errors=Off
    log_errors=On
    session.save_handler=redis
    session.use_strict_mode=1
    session.cookie_httponly=1
    session.gc_maxlifetime=28800
  cache.php: |
    <?php
    class Cache {
        private Redis $redis;
        public function __construct() {
            $this->redis = new Redis();
            $this->redis->connect(getenv('REDIS_HOST'), 6379, 1.0, null, 0, 1.0);
            $this->redis->select((int) getenv('REDIS_CACHE_DB'));
        }
        public function remember(string $key, callable $make): string {
            $value = $this->redis->get("planboard_cache:$key");
            if ($value === false) $this->redis->setex("planboard_cache:$key", 600, $value = $make());
            return $value;
        }
        public function clear(): void { $this->redis->flushDb(); }
    }
  update.php: |
    <?php
    require '/app/cache.php';
    // Routes and menus are rebuilt by the release that is starting.
    (new Cache())->clear();
    echo "update finished\n";
  index.php: |
    <?php
    require '/app/cache.php';
    $path = parse_url($_SERVER['REQUEST_URI'], PHP_URL_PATH);
    if ($path === '/healthz') exit('ok');

    session_save_path(sprintf('tcp://%s:6379?database=%d&prefix=planboard_sessions:&timeout=1&read_timeout=1', getenv('REDIS_HOST'), getenv('REDIS_SESSION_DB')));
    if (!session_start()) { http_response_code(503); exit('try again'); }

    if ($path === '/login' && $_SERVER['REQUEST_METHOD'] === 'POST') {
        session_regenerate_id(true);
        $_SESSION['user'] = $_POST['user'] ?? 'guest';
        session_write_close();
        exit('welcome');
    }
    if ($path !== '/dashboard') { http_response_code(404); exit('not found'); }
    if (!isset($_SESSION['user'])) { http_response_code(401); exit('please log in'); }
    header('Content-Type: application/json');
    echo json_encode(['user' => $_SESSION['user'], 'menu' => (new Cache())->remember('menu', fn () => 'projects,tasks,calendar')]);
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
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: web
        image: servers:1
        command:
        - /usr/sbin/apache2
        - -f
        - /app/httpd.conf
        - -DFOREGROUND
        resources:
          requests:
            cpu: 10m
        ports:
        - containerPort: 8080
        readinessProbe:
          periodSeconds: 1
          timeoutSeconds: 2
          httpGet:
            path: /healthz
            port: 8080
        lifecycle:
          preStop:
            exec:
              command:
              - bash
              - -c
              - sleep 4; kill -WINCH 1; while [ -e /tmp/httpd.pid ]; do sleep 0.2; done; sleep 2
        env:
        - name: PHPRC
          value: /app/php.ini
        - name: REDIS_HOST
          value: redis
        - name: REDIS_CACHE_DB
          value: '0'
        - name: REDIS_SESSION_DB
          value: '0'
        volumeMounts:
        - name: app
          mountPath: /app
      initContainers:
      - name: update
        image: servers:1
        command:
        - bash
        - -c
        - until php8.2 /app/update.php; do sleep 1; done
        resources:
          requests:
            cpu: 10m
        env:
        - name: PHPRC
          value: /app/php.ini
        - name: REDIS_HOST
          value: redis
        - name: REDIS_CACHE_DB
          value: '0'
        - name: REDIS_SESSION_DB
          value: '0'
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: web
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
  - port: 8080
    targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis
spec:
  replicas: 1
  selector:
    matchLabels:
      app: redis
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: redis
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: redis
        image: servers:1
        command:
        - redis-server
        - --protected-mode
        - 'no'
        - --dir
        - /tmp
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          periodSeconds: 1
          timeoutSeconds: 2
          tcpSocket:
            port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  selector:
    app: redis
  ports:
  - port: 6379
    targetPort: 6379
