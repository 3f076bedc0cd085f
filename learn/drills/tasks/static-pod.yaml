apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: static-pod}
spec:
  domain: architecture
  level: 2
  layer: node
  needs: {realNodes: true}
  values:
    agent: [node-agent, disk-watcher, heartbeat]
  setUp: |
    # The shop's LimitRange would change the QoS class of a mirror pod, whose status the kubelet then can't update.
    kubectl create namespace $namespace-agents
    save_node_files "$worker"
  check:
    run: |
      [ "$(field pod/$agent-$worker '{.status.phase} {.spec.nodeName} {.spec.containers[0].image}' -n $namespace-agents)" = "Running $worker lab/shop:v1" ]
      field pod/$agent-$worker '{.spec.containers[0].command[*]} {.spec.containers[0].args[*]}' -n $namespace-agents | tr -s ' ' | grep -qE 'sleep 864000 ?$'
    en: "{{agent}} runs on {{worker}}"
    es: "{{agent}} se ejecuta en {{worker}}"
  solution: |
    kubectl run $agent -n $namespace-agents --image=lab/shop:v1 --dry-run=client -o yaml --command -- sleep 864000 |
      flotilla ssh $worker "mkdir -p /etc/kubernetes/manifests && cat > /etc/kubernetes/manifests/$agent.yaml"
  restart: kubectl delete pod $agent-$worker -n $namespace-agents --force --grace-period=0
  shortcuts:
    - name: ordinary-pod
      fails: restart
      run: kubectl run $agent-$worker -n $namespace-agents --image=lab/shop:v1 --overrides='{"spec":{"nodeName":"'$worker'"}}' --command -- sleep 864000
    - name: other-command
      fails: symptoms
      run: |
        kubectl run $agent -n $namespace-agents --image=lab/shop:v1 --dry-run=client -o yaml --command -- sleep 3600 |
          flotilla ssh $worker "mkdir -p /etc/kubernetes/manifests && cat > /etc/kubernetes/manifests/$agent.yaml"
  cleanUp: |
    restore_node_files "$worker"
    kubectl delete namespace $namespace-agents --ignore-not-found
  source:
    title: "Kubernetes documentation: Create static Pods"
    url: https://kubernetes.io/docs/tasks/configure-pod-container/static-pod/
  en:
    title: A static pod on a worker
    task: |
      Make the kubelet of {{worker}} (`flotilla ssh {{worker}}`) run the static pod `{{agent}}`, in the namespace `{{namespace}}-agents`. It has the image `lab/shop:v1` and the command `sleep 864000`.
    hints:
      - "`staticPodPath` in `/var/lib/kubelet/config.yaml` says where the kubelet looks for manifests."
      - "`kubectl run --dry-run=client -o yaml` prints a manifest. Make sure that it names the namespace."
    explanation: |
      The kubelet runs the manifests in `staticPodPath` without a scheduler or an API server, which is how the control plane itself starts. `{{agent}}-{{worker}}` in the API is only a mirror pod: if you delete it, the kubelet creates it again.
  es:
    title: Un pod estático en un worker
    task: |
      Haz que el kubelet de {{worker}} (`flotilla ssh {{worker}}`) ejecute el pod estático `{{agent}}`, en el namespace `{{namespace}}-agents`. Tiene la imagen `lab/shop:v1` y el comando `sleep 864000`.
    hints:
      - "`staticPodPath` en `/var/lib/kubelet/config.yaml` dice dónde busca el kubelet los manifiestos."
      - "`kubectl run --dry-run=client -o yaml` imprime un manifiesto. Asegúrate de que nombra el namespace."
    explanation: |
      El kubelet ejecuta los manifiestos de `staticPodPath` sin planificador ni servidor de la API, y así arranca el propio plano de control. `{{agent}}-{{worker}}` en la API es solo un pod espejo: si lo eliminas, el kubelet lo vuelve a crear.
