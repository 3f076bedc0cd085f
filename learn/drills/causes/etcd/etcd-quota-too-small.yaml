apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: etcd-quota-too-small}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true}
  symptom: writes-fail
  touches: [control-plane, pod-creation]
  values:
    tinyQuota: [2048, 4096, 8192]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest etcd "s/^\( *\)- --data-dir=.*/&\n\1- --quota-backend-bytes=$tinyQuota/"
    wait_for_etcd
    until etcdctl_on $controlPlane alarm list | grep -q NOSPACE; do
      timeout 10 kubectl annotate namespace $namespace last-backup=$(date +%s) --overwrite || sleep 0.2
    done
  detect: in_manifest etcd "--quota-backend-bytes=$tinyQuota\$"
  claims:
    - says: The error comes from etcd
      run: |
        shows 'etcdserver: mvcc: database space exceeded' kubectl create configmap test
    - says: etcd raises the NOSPACE alarm
      run: shows 'alarm:NOSPACE' etcdctl_on $controlPlane alarm list
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i '/--quota-backend-bytes=/d' /etc/kubernetes/manifests/etcd.yaml"
    done
    # The alarm comes back as long as a member runs with the old quota.
    until etcdctl_on $controlPlane alarm disarm && timeout 10 kubectl annotate namespace $namespace writable=yes --overwrite; do sleep 2; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs && ! in_manifest etcd "--quota-backend-bytes=$tinyQuota\$"
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: only-disarm
      fails: symptoms
      run: etcdctl_on $controlPlane alarm disarm
  cleanUp: |
    edit=/--quota-backend-bytes=$tinyQuota\$/d
    if in_manifest etcd "--quota-backend-bytes=$tinyQuota\$"; then edit_manifest etcd "$edit"; fi
    wait_for_etcd
    etcdctl_on $controlPlane alarm disarm
    restore_node_files "$controlPlanes"
  source:
    title: "etcd documentation: Maintenance"
    url: https://etcd.io/docs/v3.5/op-guide/maintenance/
  en:
    title: etcd's storage quota is smaller than its database
    hints:
      - The error comes from etcd. On a control plane node, try `etcdctl alarm list` and `etcdctl endpoint status -w table`. etcdctl needs `--cacert`, `--cert` and `--key` from `/etc/kubernetes/pki/etcd`.
      - The database is small. What is its limit in `/etc/kubernetes/manifests/etcd.yaml`, and in which unit? An alarm stays until you disarm it.
    explanation: |
      `--quota-backend-bytes` was {{tinyQuota}}, as if its unit were MiB. When a write would exceed the quota, etcd raises the NOSPACE alarm, and only serves reads and deletions. Compaction and defragmentation help when history fills the database, but nothing fits into this quota. After raising it (the default is 2 GiB), `etcdctl alarm disarm` allows writes again.
  es:
    title: La cuota de almacenamiento de etcd es menor que su base de datos
    hints:
      - El error viene de etcd. En un nodo del plano de control, prueba `etcdctl alarm list` y `etcdctl endpoint status -w table`. etcdctl necesita `--cacert`, `--cert` y `--key` de `/etc/kubernetes/pki/etcd`.
      - La base de datos es pequeña. ¿Cuál es su límite en `/etc/kubernetes/manifests/etcd.yaml`, y en qué unidad? Una alarma permanece hasta que la desactivas.
    explanation: |
      `--quota-backend-bytes` era {{tinyQuota}}, como si su unidad fuera MiB. Cuando una escritura superaría la cuota, etcd activa la alarma NOSPACE y solo atiende lecturas y borrados. La compactación y la desfragmentación ayudan cuando el historial llena la base de datos, pero en esta cuota no cabe nada. Después de aumentarla (por defecto es de 2 GiB), `etcdctl alarm disarm` vuelve a permitir las escrituras.
