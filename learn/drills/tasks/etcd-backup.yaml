apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: etcd-backup}
spec:
  domain: architecture
  level: 1
  layer: node
  needs: {realNodes: true}
  values:
    backupName: [before-upgrade, nightly, manual]
  check:
    run: flotilla ssh $controlPlane "etcdutl snapshot status /opt/$team-$backupName.db && grep -qaF /registry/secrets/$namespace/$db-credentials /opt/$team-$backupName.db"
    en: The file is a snapshot that has the shop's objects
    es: El archivo es un snapshot con los objetos de la tienda
  solution: |
    flotilla ssh $controlPlane "
      etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt \
        --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key snapshot save /opt/$team-$backupName.db"
  shortcuts:
    - name: export-yaml
      fails: symptoms
      run: flotilla ssh $controlPlane "kubectl get all --all-namespaces -o yaml > /opt/$team-$backupName.db"
  cleanUp: flotilla ssh $controlPlane "rm -f /opt/$team-$backupName.db"
  source:
    title: "Kubernetes documentation: Operating etcd clusters for Kubernetes"
    url: https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/
  en:
    title: A snapshot of etcd
    task: |
      On {{controlPlane}} (`flotilla ssh {{controlPlane}}`), save a snapshot of etcd to `/opt/{{team}}-{{backupName}}.db`. Don't restore it.
    hints:
      - etcd's manifest in `/etc/kubernetes/manifests` has its address and certificates.
      - See `etcdctl snapshot save --help`. It needs exactly one endpoint.
    explanation: |
      A snapshot has every object of the cluster, including its Secrets, so store it as carefully as those, and away from the node. It doesn't have the contents of volumes, or the certificates in `/etc/kubernetes/pki`.
  es:
    title: Un snapshot de etcd
    task: |
      En {{controlPlane}} (`flotilla ssh {{controlPlane}}`), guarda un snapshot de etcd en `/opt/{{team}}-{{backupName}}.db`. No lo restaures.
    hints:
      - El manifiesto de etcd en `/etc/kubernetes/manifests` tiene su dirección y sus certificados.
      - Mira `etcdctl snapshot save --help`. Necesita exactamente un endpoint.
    explanation: |
      Un snapshot tiene todos los objetos del clúster, incluidos sus Secrets, así que guárdalo con el mismo cuidado, y fuera del nodo. No tiene el contenido de los volúmenes, ni los certificados de `/etc/kubernetes/pki`.
