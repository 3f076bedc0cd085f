apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: etcd-quorum-lost}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true, controlPlanes: 3}
  symptom: api-down
  touches: [control-plane]
  setUp: save_node_files "$controlPlanes"
  break: |
    for node in $controlPlanes; do
      [ $node != $controlPlane ] || continue
      flotilla ssh $node 'mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes'
      wait_until_stopped etcd $node
    done
  detect: |
    on_any "$controlPlanes" '! grep -q "component: etcd" /etc/kubernetes/manifests/*'
  claims:
    - says: A member can't elect a leader alone
      run: |
        shows 'etcdserver: no leader' etcdctl_on $controlPlane endpoint status -w table
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node '[ ! -e /etc/kubernetes/etcd.yaml ] || mv /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests'
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: bare-quorum
      fails: safeguards
      run: |
        for node in $controlPlanes; do
          [ $node = $otherControlPlane ] || flotilla ssh $node '[ ! -e /etc/kubernetes/etcd.yaml ] || mv /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests'
        done
        wait_for_api
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Implement and configure a highly-available control plane"
    url: https://github.com/cncf/curriculum
  en:
    title: etcd has lost its quorum, because most of its members were stopped
    hints:
      - "On {{controlPlane}}, all components are running. Ask etcd how it is: `etcdctl endpoint status -w table`. etcdctl needs `--cacert`, `--cert` and `--key` from `/etc/kubernetes/pki/etcd`."
      - A member can't elect a leader alone. Look at `/etc/kubernetes` on the other control plane nodes.
    explanation: |
      On all control plane nodes except {{controlPlane}}, `etcd.yaml` had been moved out of the manifests directory. etcd needs a quorum, more than half of its members, to elect a leader and to serve writes and linearizable reads. No data was lost, so starting the members was enough, and restoring a backup would have lost the latest writes. Bring all of them back: with a bare quorum, the next failure is another outage.
  es:
    title: etcd ha perdido el quórum, porque se detuvo a la mayoría de sus miembros
    hints:
      - "En {{controlPlane}} se ejecutan todos los componentes. Pregunta a etcd cómo está: `etcdctl endpoint status -w table`. etcdctl necesita `--cacert`, `--cert` y `--key` de `/etc/kubernetes/pki/etcd`."
      - Un miembro no puede elegir un líder él solo. Mira `/etc/kubernetes` en los demás nodos del plano de control.
    explanation: |
      En todos los nodos del plano de control salvo {{controlPlane}}, `etcd.yaml` se había sacado del directorio de manifiestos. etcd necesita quórum, más de la mitad de sus miembros, para elegir un líder y atender escrituras y lecturas linealizables. No se perdió ningún dato, así que bastaba con arrancar los miembros, y restaurar una copia habría perdido las últimas escrituras. Recupéralos todos: con el quórum justo, el siguiente fallo es otra caída.
