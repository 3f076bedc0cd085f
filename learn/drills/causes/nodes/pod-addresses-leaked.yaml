apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: pod-addresses-leaked}
spec:
  level: 3
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  # Any pod that leaves the node frees an address for the pinned one.
  touches: [node, pod-creation, web, api, db, report, dns]
  break: |
    kubectl scale deployment $pinned --replicas=0
    kubectl delete pods -l app=$pinned
    network=$(field node/$worker '{.spec.podCIDR}' | cut -d. -f1-3)
    in_ipam_directory "
      od -An -v -tx1 -w32 -N8096 /dev/urandom | tr -d ' ' | nl -v2 | while read -r host id; do
        [ -e $network.\$host ] || printf '%s\r\neth0' \$id > $network.\$host
      done"
    kubectl scale deployment $pinned --replicas=1
  detect: |
    [ $(in_ipam_directory 'ls | wc -l') -gt 200 ]
  claims:
    - says: Read the pod's events
      run: |
        has_event Pod FailedCreatePodSandBox 'failed to allocate for range 0: no IP addresses available in range set'
    - says: in the `dataDir` of `/etc/cni/net.d`
      run: in_ipam_directory 'crictl pods -q | grep -Ff - [0-9]*'
  solution: |
    in_ipam_directory 'crictl pods -q | grep --files-without-match -Ff - [0-9]* | xargs -r rm'
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  safeguards:
    - run: |
        [ $(in_ipam_directory 'ls | wc -l') -lt 140 ] || exit 1
        for address in $(kubectl get pods -A --field-selector spec.nodeName=$worker,status.phase=Running -o 'jsonpath={.items[*].status.podIP}'); do
          field node/$worker '{.status.addresses[*].address}' | grep -qwF $address || in_ipam_directory "test -e $address" || exit 1
        done
      en: "{{worker}} has enough free addresses, and those of running pods are still reserved"
      es: "{{worker}} tiene suficientes direcciones libres, y las de los pods en ejecución siguen reservadas"
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart kubelet'
  cleanUp: |
    in_ipam_directory 'crictl pods -q | grep --files-without-match -Ff - [0-9]* | xargs -r rm'
  source:
    title: "CNI plugins documentation: host-local IP address management plugin"
    url: https://www.cni.dev/plugins/current/ipam/host-local/
  en:
    title: Leaked IP address reservations have used up the node's pod CIDR
    hints:
      - Read the pod's events. How many pods run on {{worker}}, and how many addresses does its `podCIDR` have?
      - The IPAM plugin keeps a file for each address, in the `dataDir` of `/etc/cni/net.d`, by default `/var/lib/cni/networks`. Compare the IDs in them with `crictl pods -q`.
    explanation: |
      The host-local IPAM plugin reserves an address by writing a file with the pod sandbox's ID, and only frees it when the runtime tears that sandbox down. On {{worker}}, files of sandboxes that no longer existed filled the whole range, as can happen after crashes of the runtime or the node. Delete only those: if a running pod's file goes too, another pod can get the same address.
  es:
    title: Reservas de direcciones IP huérfanas han agotado el CIDR de pods del nodo
    hints:
      - Lee los eventos del pod. ¿Cuántos pods se ejecutan en {{worker}}, y cuántas direcciones tiene su `podCIDR`?
      - El plugin de IPAM guarda un archivo por dirección, en el `dataDir` de `/etc/cni/net.d`, por defecto `/var/lib/cni/networks`. Compara los ID que contienen con `crictl pods -q`.
    explanation: |
      El plugin de IPAM host-local reserva una dirección escribiendo un archivo con el ID del sandbox del pod, y solo la libera cuando el runtime desmonta ese sandbox. En {{worker}}, los archivos de sandboxes que ya no existían llenaban todo el rango, como puede pasar tras caídas del runtime o del nodo. Borra solo esos: si también desaparece el de un pod en ejecución, otro pod puede recibir la misma dirección.
