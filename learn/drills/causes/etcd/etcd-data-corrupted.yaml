apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: etcd-data-corrupted}
spec:
  level: 3
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  # The snapshot that reverts it must not have to revert another cause outside the namespace.
  touches: [control-plane, node, pod-creation, dns, preview, admission]
  break: |
    back_up_etcd
    on_control_planes 'mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes'
    wait_until_stopped etcd
    on_etcd_data 'for file in $data/member/*/*; do dd if=/dev/zero of=$file bs=8k count=1 conv=notrunc; done'
    on_control_planes 'mv /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests'
  detect: |
    ! etcdctl_on $controlPlane --command-timeout=8s alarm list
  claims:
    - says: No etcd member can read its data directory
      run: |
        component_logs etcd 'failed to open database.*invalid database'
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node '
        manifest=/etc/kubernetes/manifests/etcd.yaml
        member=$(grep -oE -- "--(name|initial-cluster|initial-cluster-token|initial-advertise-peer-urls)=.*" $manifest)
        restored=/var/lib/etcd-$(date +%s)
        etcdutl snapshot restore /var/lib/etcd-backup/snapshot.db --data-dir $restored $member --bump-revision 1000000 --mark-compacted
        sed -i "s|path: /var/lib/etcd.*|path: $restored|" $manifest'
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  restart: |
    restart_static_pod etcd
    wait_for_api
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: wipe-data
      fails: symptoms
      run: |
        on_etcd_data 'rm -r $data/member'
        restart_static_pod etcd
  source:
    title: "Kubernetes documentation: Operating etcd clusters for Kubernetes"
    url: https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/
  en:
    title: The data of all etcd members is corrupted, and must be restored from a backup
    hints:
      - The API server is a static pod, and you don't need kubectl to look at it. On the node, try `crictl ps -a` and `crictl logs`.
      - No etcd member can read its data directory, so none can recover from another. `etcdutl snapshot restore` creates a new one from the backup.
      - Restore on every control plane node, with the `--name`, `--initial-cluster` and `--initial-advertise-peer-urls` of its manifest. Then point the volume `etcd-data` at the result.
    explanation: |
      A storage failure had overwritten parts of etcd's files on every member. One damaged member can be replaced from the others, but here only the backup was left. Deleting the data directory makes etcd start, with an empty cluster. `etcdutl snapshot restore` builds a new data directory instead. Its flags `--bump-revision` and `--mark-compacted` make controllers list everything again, so that they don't act on caches from after the backup.
  es:
    title: Los datos de todos los miembros de etcd están dañados y hay que restaurarlos de una copia de seguridad
    hints:
      - El servidor de la API es un pod estático, y no necesitas kubectl para examinarlo. En el nodo, prueba `crictl ps -a` y `crictl logs`.
      - Ningún miembro de etcd puede leer su directorio de datos, así que ninguno puede recuperarse de otro. `etcdutl snapshot restore` crea uno nuevo a partir de la copia.
      - Restaura en cada nodo del plano de control, con los `--name`, `--initial-cluster` e `--initial-advertise-peer-urls` de su manifiesto. Después apunta el volumen `etcd-data` al resultado.
    explanation: |
      Un fallo del almacenamiento había sobrescrito partes de los archivos de etcd en todos los miembros. Un miembro dañado se puede reponer a partir de los demás, pero aquí solo quedaba la copia de seguridad. Si borras el directorio de datos, etcd arranca, pero con un clúster vacío. `etcdutl snapshot restore` construye un directorio de datos nuevo. Sus opciones `--bump-revision` y `--mark-compacted` hacen que los controladores vuelvan a listarlo todo, para que no actúen sobre cachés posteriores a la copia.
