apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: etcd-alarm-not-disarmed}
spec:
  level: 1
  layer: control-plane
  needs: {realNodes: true}
  symptom: writes-fail
  touches: [control-plane, pod-creation]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest etcd "s/^\( *\)- --data-dir=.*/&\n\1- --quota-backend-bytes=4096/"
    wait_for_etcd
    until etcdctl_on $controlPlane alarm list | grep -q NOSPACE; do
      timeout 10 kubectl annotate namespace $namespace last-backup=$(date +%s) --overwrite || sleep 0.2
    done
    edit_manifest etcd '/--quota-backend-bytes=4096$/d'
    wait_for_etcd
  detect: etcdctl_on $controlPlane alarm list | grep -q NOSPACE
  claims:
    - says: The error comes from etcd
      run: |
        shows 'etcdserver: mvcc: database space exceeded' kubectl create configmap test
    - says: etcdctl alarm list
      run: shows 'alarm:NOSPACE' etcdctl_on $controlPlane alarm list
  solution: etcdctl_on $controlPlane alarm disarm
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-etcd
      fails: symptoms
      run: |
        restart_static_pod etcd
        wait_for_etcd
  cleanUp: |
    wait_for_etcd
    etcdctl_on $controlPlane alarm disarm
    restore_node_files "$controlPlanes"
  source:
    title: "etcd documentation: Maintenance"
    url: https://etcd.io/docs/v3.5/op-guide/maintenance/
  en:
    title: etcd has enough space again, but its NOSPACE alarm was never disarmed
    hints:
      - The error comes from etcd. On a control plane node, compare `etcdctl endpoint status -w table` with the default quota of 2 GiB. etcdctl needs `--cacert`, `--cert` and `--key` from `/etc/kubernetes/pki/etcd`.
      - See `etcdctl alarm list`, and `etcdctl alarm --help`.
    explanation: |
      etcd had once exceeded its quota and raised the NOSPACE alarm. Someone solved the space problem, but the alarm is part of etcd's replicated state: it survives restarts, and never clears by itself. The last step of every such recovery is `etcdctl alarm disarm`.
  es:
    title: etcd vuelve a tener espacio, pero nadie desactivó su alarma NOSPACE
    hints:
      - El error viene de etcd. En un nodo del plano de control, compara `etcdctl endpoint status -w table` con la cuota por defecto de 2 GiB. etcdctl necesita `--cacert`, `--cert` y `--key` de `/etc/kubernetes/pki/etcd`.
      - Mira `etcdctl alarm list` y `etcdctl alarm --help`.
    explanation: |
      etcd había superado su cuota y activado la alarma NOSPACE. Alguien resolvió el problema de espacio, pero la alarma forma parte del estado replicado de etcd: sobrevive a los reinicios y nunca desaparece sola. El último paso de toda recuperación de este tipo es `etcdctl alarm disarm`.
