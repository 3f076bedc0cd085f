# A cluster with IPv4 and IPv6: ./flotilla up --config examples/clusters/dual-stack.yaml
# Each pod has an address from each IP family. A Service gets both with `ipFamilyPolicy: PreferDualStack`.
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
name: dual-stack
networking:
  ipFamily: dual
nodes:
  - role: control-plane
  - role: worker
  - role: worker
