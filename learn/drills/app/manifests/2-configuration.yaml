apiVersion: v1
kind: Secret
metadata: {name: $db-credentials}
stringData: {token: $token}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: $api-env}
data: {DB_URL: "http://$db"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: $api-settings}
data:
  settings.conf: |
    currency = EUR
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: $api}
