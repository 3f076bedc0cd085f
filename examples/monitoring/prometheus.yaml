# A Prometheus server that scrapes all components of the cluster. See docs/guides/monitoring.md.
# The permissions, selectors, ports, schemes and credentials are the defaults of kube-prometheus-stack. The job names are the mixins'.
apiVersion: v1
kind: Namespace
metadata: {name: monitoring}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: prometheus, namespace: monitoring}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: prometheus}
rules:
  - {apiGroups: [""], resources: [nodes, nodes/metrics, services, endpoints, pods], verbs: [get, list, watch]}
  - {nonResourceURLs: [/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: prometheus}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: prometheus}
subjects: [{kind: ServiceAccount, name: prometheus, namespace: monitoring}]
---
apiVersion: v1
kind: Service
metadata: {name: etcd-metrics, namespace: kube-system, labels: {jobLabel: etcd}}
spec:
  clusterIP: None
  selector: {component: etcd}
  ports: [{name: http-metrics, port: 2381}]
---
apiVersion: v1
kind: Service
metadata: {name: kube-scheduler-metrics, namespace: kube-system, labels: {jobLabel: kube-scheduler}}
spec:
  clusterIP: None
  selector: {component: kube-scheduler}
  ports: [{name: https-metrics, port: 10259}]
---
apiVersion: v1
kind: Service
metadata: {name: kube-controller-manager-metrics, namespace: kube-system, labels: {jobLabel: kube-controller-manager}}
spec:
  clusterIP: None
  selector: {component: kube-controller-manager}
  ports: [{name: https-metrics, port: 10257}]
---
apiVersion: v1
kind: Service
metadata: {name: kube-proxy-metrics, namespace: kube-system, labels: {jobLabel: kube-proxy}}
spec:
  clusterIP: None
  selector: {k8s-app: kube-proxy}
  ports: [{name: http-metrics, port: 10249}]
---
apiVersion: v1
kind: Service
metadata: {name: kube-dns-metrics, namespace: kube-system, labels: {jobLabel: kube-dns}}
spec:
  clusterIP: None
  selector: {k8s-app: kube-dns}
  ports: [{name: http-metrics, port: 9153}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: prometheus, namespace: monitoring}
data:
  prometheus.yml: |
    global: {scrape_interval: 10s, evaluation_interval: 10s}
    rule_files: [alerts.yml, /etc/prometheus-rules/*.yaml]
    scrape_configs:
      - job_name: kube-apiserver
        scheme: https
        authorization: &token {credentials_file: /var/run/secrets/kubernetes.io/serviceaccount/token}
        tls_config: {ca_file: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt, server_name: kubernetes}
        kubernetes_sd_configs: [{role: endpoints, namespaces: {names: [default]}}]
        relabel_configs:
          - action: keep
            source_labels: [__meta_kubernetes_service_label_component, __meta_kubernetes_service_label_provider, __meta_kubernetes_endpoint_port_name]
            regex: apiserver;kubernetes;https

      # The Services above. Their label jobLabel becomes the job, and the name of their port selects the scheme.
      - job_name: components
        authorization: *token
        tls_config: &unverified {insecure_skip_verify: true}
        kubernetes_sd_configs: [{role: endpoints, namespaces: {names: [kube-system]}}]
        relabel_configs:
          - {action: keep, source_labels: [__meta_kubernetes_service_label_jobLabel, __meta_kubernetes_endpoint_port_name], regex: ".+;https?-metrics"}
          - {source_labels: [__meta_kubernetes_endpoint_port_name], regex: "(.*)-metrics", target_label: __scheme__}
          - {source_labels: [__meta_kubernetes_service_label_jobLabel], target_label: job}
          - {source_labels: [__meta_kubernetes_pod_name], target_label: pod}

      - job_name: kubelet
        <<: &kubelets
          scheme: https
          authorization: *token
          tls_config: *unverified
          honor_labels: true
          kubernetes_sd_configs: [{role: node}]
          relabel_configs: [{source_labels: [__meta_kubernetes_node_name], target_label: node}]
      - {job_name: cadvisor, metrics_path: /metrics/cadvisor, <<: *kubelets}
      - {job_name: probes, metrics_path: /metrics/probes, <<: *kubelets}
  alerts.yml: |
    groups:
      - name: example
        rules:
          - alert: NoScheduler
            expr: max(up{job="kube-scheduler"}) == 0
            for: 10s
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: prometheus, namespace: monitoring}
spec:
  selector: {matchLabels: {app: prometheus}}
  template:
    metadata: {labels: {app: prometheus}}
    spec:
      serviceAccountName: prometheus
      containers:
        - name: prometheus
          image: prom/prometheus:v2.34.0
          command: [/bin/prometheus, --config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
          readinessProbe: {httpGet: {path: /-/ready, port: 9090}, periodSeconds: 5, timeoutSeconds: 5}
          resources: {requests: {cpu: 100m}}
          volumeMounts:
            - {name: config, mountPath: /etc/prometheus}
            - {name: rules, mountPath: /etc/prometheus-rules}
            - {name: data, mountPath: /prometheus}
      volumes:
        - {name: config, configMap: {name: prometheus}}
        - {name: rules, configMap: {name: rules, optional: true}}
        - {name: data, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata: {name: prometheus, namespace: monitoring}
spec:
  selector: {app: prometheus}
  ports: [{port: 9090}]
