#!/bin/sh
# Fills the volumes /monitoring and /monitoring/grafana for the profile `monitoring` of docker-compose.yml: with the files next to this
# script, and with the credentials of a service account for Prometheus. Only this container sees the cluster's state, which has its keys.
set -eu
cd "$(dirname "$0")"

admin() {
  kubectl --kubeconfig="$FLOTILLA_HOME/flotilla/admin.conf" --server=https://cp1:6443 --tls-server-name=kubernetes "$@"
}

admin apply -f rbac.yaml
token=$(admin -n compose-monitoring create token prometheus --duration=8760h)
ca=$(admin config view --raw -o 'jsonpath={.clusters[0].cluster.certificate-authority-data}')

cp -R grafana prometheus.yml /monitoring
echo "$token" >/monitoring/token
echo "$ca" | base64 -d >/monitoring/ca.crt
# Prometheus and Grafana run as users of their own.
chmod -R a+rX /monitoring
