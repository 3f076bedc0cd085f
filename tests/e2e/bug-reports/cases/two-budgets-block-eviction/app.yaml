apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  hooks.json: |
    [
      {
        "id": "status",
        "execute-command": "/bin/true",
        "response-message": "accepted"
      }
    ]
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
        app.kubernetes.io/name: dns-extension
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: web
          image: servers:1
          command:
            - webhook
            - "-hooks"
            - /app/hooks.json
            - "-port"
            - "8080"
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /
              port: 8080
            periodSeconds: 1
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          volumeMounts:
            - name: files
              mountPath: /app
      volumes:
        - name: files
          configMap:
            name: files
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
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: web
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: web
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: extension
spec:
  replicas: 1
  selector:
    matchLabels:
      app: extension
  template:
    metadata:
      labels:
        app: extension
        app.kubernetes.io/name: dns-extension
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: extension
          image: servers:1
          command:
            - webhook
            - "-hooks"
            - /app/hooks.json
            - "-port"
            - "8080"
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /
              port: 8080
            periodSeconds: 1
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          volumeMounts:
            - name: files
              mountPath: /app
      volumes:
        - name: files
          configMap:
            name: files
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: extension
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: dns-extension
