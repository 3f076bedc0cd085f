apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: docker-config-invalid}
spec:
  level: 2
  layer: node
  needs: {realNodes: true, dockerInNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  setUp: on_nodes "$worker" 'cp /etc/docker/daemon.json /run/.flotilla-daemon.json'
  break: |
    on_nodes "$worker" '
      sed -i "1a \  \"log-opts\": {\"max-size\": \"10m\", \"max-file\": 3}," /etc/docker/daemon.json
      ! systemctl restart docker'
    replace_pinned_pod
  detect: flotilla ssh $worker 'grep -q "max-file.. 3" /etc/docker/daemon.json'
  claims:
    - says: The kubelet runs, but `docker ps` fails
      run: flotilla ssh $worker 'systemctl is-active kubelet && ! docker ps'
    - says: dockerd refused to start
      run: shows 'unable to configure the Docker daemon' flotilla ssh $worker 'journalctl -u docker -n 5'
    - says: the kubelet reports the node as NotReady
      run: shows 'DockerDaemonNotReady' field node/$worker '{.status.conditions[?(@.type=="Ready")].message}'
  solution: |
    on_nodes "$worker" '
      sed -i "s/: 3}/: \"3\"}/" /etc/docker/daemon.json
      systemctl restart docker'
  restart: |
    on_nodes "$worker" 'systemctl restart docker || true'
    replace_pinned_pod
  shortcuts:
    - name: restart-docker
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart docker || true'
  cleanUp: |
    on_nodes "$worker" '
      [ -f /run/.flotilla-daemon.json ] || exit 0
      cp --backup=numbered /etc/docker/daemon.json /var/log/daemon.json.after-drill
      mv /run/.flotilla-daemon.json /etc/docker/daemon.json
      systemctl enable docker
      docker version >/dev/null 2>&1 || systemctl restart docker'
  source:
    title: "Docker: Troubleshooting the Docker daemon"
    url: https://docs.docker.com/engine/daemon/troubleshoot/
  en:
    title: Docker doesn't start, because its configuration is invalid
    hints:
      - No new pod starts on {{worker}}. Read the node's conditions with `kubectl describe node {{worker}}`.
      - The kubelet runs, but `docker ps` fails. See `journalctl -u docker` on the node.
    explanation: |
      Somebody had added log rotation to `/etc/docker/daemon.json` on {{worker}}, with a number for `max-file`, where Docker requires a string. When the service was restarted, the old daemon stopped its containers, and dockerd refused to start. Without its engine, the kubelet reports the node as NotReady. `dockerd --validate` checks the file before a restart.
  es:
    title: Docker no arranca porque su configuración no es válida
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Lee las condiciones del nodo con `kubectl describe node {{worker}}`.
      - El kubelet se ejecuta, pero `docker ps` falla. Mira `journalctl -u docker` en el nodo.
    explanation: |
      Alguien había añadido la rotación de logs a `/etc/docker/daemon.json` en {{worker}}, con un número en `max-file`, donde Docker exige una cadena. Al reiniciar el servicio, el demonio anterior detuvo sus contenedores y dockerd se negó a arrancar. Sin su motor, el kubelet informa de que el nodo está en NotReady. `dockerd --validate` comprueba el archivo antes de un reinicio.
