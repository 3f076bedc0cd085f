apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: etcd-certificate-volume}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  values:
    wrongCerts: [etcd-certs, etcd-tls, etdc]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest etcd "s|path: /etc/kubernetes/pki/etcd\$|path: /etc/kubernetes/pki/$wrongCerts|"
  detect: |
    in_manifest etcd "path: /etc/kubernetes/pki/$wrongCerts"
  claims:
    - says: etcd can't find a file that exists on the node
      run: |
        component_logs etcd 'open /etc/kubernetes/pki/etcd/[a-z]+\.(crt|key): no such file or directory'
    - says: the kubelet created that directory
      run: flotilla ssh $controlPlane "test -d /etc/kubernetes/pki/$wrongCerts"
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i 's|pki/$wrongCerts|pki/etcd|' /etc/kubernetes/manifests/etcd.yaml"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-kube-apiserver
      fails: symptoms
      run: restart_static_pod kube-apiserver
    - name: client-certificate-auth-off
      fails: safeguards
      run: |
        for node in $controlPlanes; do
          flotilla ssh $node "sed -i -e 's|pki/$wrongCerts|pki/etcd|' -e 's/--client-cert-auth=true/--client-cert-auth=false/' -e '/- --trusted-ca-file=/d' /etc/kubernetes/manifests/etcd.yaml"
        done
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: etcd's pod mounts the wrong directory for its certificates
    hints:
      - The API server is a static pod, and you don't need kubectl to look at it. On the node, try `crictl ps -a` and `crictl logs`.
      - etcd can't find a file that exists on the node. What does its container see at that path? Look at the manifest's volumes.
    explanation: |
      The volume `etcd-certs` had the `hostPath` `/etc/kubernetes/pki/{{wrongCerts}}`. With the type `DirectoryOrCreate`, the kubelet created that directory and mounted it, empty, without any warning. So etcd exited over a missing file, although its flags were right. Paths in a component's flags are paths in its container.
  es:
    title: El pod de etcd monta un directorio equivocado para sus certificados
    hints:
      - El servidor de la API es un pod estático, y no necesitas kubectl para examinarlo. En el nodo, prueba `crictl ps -a` y `crictl logs`.
      - etcd no encuentra un archivo que sí existe en el nodo. ¿Qué ve su contenedor en esa ruta? Mira los volúmenes del manifiesto.
    explanation: |
      El volumen `etcd-certs` tenía el `hostPath` `/etc/kubernetes/pki/{{wrongCerts}}`. Con el tipo `DirectoryOrCreate`, el kubelet creó ese directorio y lo montó, vacío, sin ningún aviso. Por eso etcd terminaba por un archivo que faltaba, aunque sus opciones eran correctas. Las rutas de las opciones de un componente son rutas de su contenedor.
