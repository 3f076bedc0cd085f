# The Prometheus of docker-compose.yml. It finds the nodes in Docker's DNS and scrapes them directly, so it keeps working while the
# Kubernetes API is down. The job names are the mixins'.
global: {scrape_interval: 10s, evaluation_interval: 10s}
scrape_configs:
  - job_name: etcd
    dns_sd_configs: [{<<: &control-plane {names: [cp1, cp2, cp3], type: A, refresh_interval: 10s}, port: 2381}]
    relabel_configs: &by-node [{source_labels: [__meta_dns_name], target_label: instance}]

  - job_name: kube-apiserver
    scheme: https
    authorization: &token {credentials_file: /monitoring/token}
    tls_config: &api {ca_file: /monitoring/ca.crt, server_name: kubernetes}
    dns_sd_configs: [{<<: *control-plane, port: 6443}]
    relabel_configs: *by-node

  # These components have self-signed certificates, or ones for other addresses than Docker's.
  - job_name: kube-scheduler
    <<: &unverified {scheme: https, authorization: *token, tls_config: {insecure_skip_verify: true}}
    dns_sd_configs: [{<<: *control-plane, port: 10259}]
    relabel_configs: *by-node

  - job_name: kube-controller-manager
    <<: *unverified
    dns_sd_configs: [{<<: *control-plane, port: 10257}]
    relabel_configs: *by-node

  # All workers have the same DNS name, so their instance is an address. The metric kubelet_node_name maps it to the node.
  - job_name: kubelet
    <<: *unverified
    dns_sd_configs: &kubelets [{<<: &nodes {names: [cp1, cp2, cp3, worker], type: A, refresh_interval: 10s}, port: 10250}]
  - {job_name: cadvisor, <<: *unverified, metrics_path: /metrics/cadvisor, dns_sd_configs: *kubelets}
  - {job_name: probes, <<: *unverified, metrics_path: /metrics/probes, dns_sd_configs: *kubelets}

  - job_name: kube-proxy
    dns_sd_configs: [{<<: *nodes, port: 10249}]

  # Pods have no address on Docker's network, so this job goes through cp1's API server.
  - job_name: kube-dns
    scheme: https
    authorization: *token
    tls_config: *api
    kubernetes_sd_configs:
      - role: pod
        api_server: https://cp1:6443
        authorization: *token
        tls_config: *api
        namespaces: {names: [kube-system]}
        selectors: [{role: pod, label: k8s-app=kube-dns, field: status.phase=Running}]
    relabel_configs:
      - {source_labels: [__meta_kubernetes_pod_name], target_label: instance}
      - {source_labels: [instance], target_label: __metrics_path__, replacement: "/api/v1/namespaces/kube-system/pods/$1:9153/proxy/metrics"}
      - {target_label: __address__, replacement: "cp1:6443"}
