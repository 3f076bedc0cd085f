apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: command-one-word}
spec:
  level: 1
  symptom: site-down
  touches: [web]
  break: |
    redeploy $web '{"containers":[{"name":"web","command":["shop web"]}]}'
  detect: test "$(pod_field deployment/$web 'containers[0].command[0]')" = "shop web"
  claims:
    - says: "`kubectl describe pod` says why"
      run: |
        shows 'exec: "shop web": executable file not found in \$PATH' kubectl describe pods -l app=$web
  solution: |
    kubectl patch deployment $web --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/command","value":["shop","web"]}]'
  shortcuts:
    - {name: delete-pods, fails: symptoms, run: replace_pods $web}
  source: {title: "CKA curriculum: Manage and evaluate container output streams", url: "https://github.com/cncf/curriculum"}
  en:
    title: A container's command has the program and its argument in one string
    hints:
      - The container has no logs, because it never started. `kubectl describe pod` says why.
      - Compare the `command` of `{{web}}` with that of `{{api}}`, in YAML.
    explanation: |
      The command was `["shop web"]`. No shell splits a container's command into words: its first element is the executable, so the runtime looked for a file called `shop web`. Each argument needs an element of its own: `["shop", "web"]`.
  es:
    title: El comando de un contenedor tiene el programa y su argumento en una sola cadena
    hints:
      - El contenedor no tiene logs porque nunca arrancó. `kubectl describe pod` dice por qué.
      - Compara el `command` de `{{web}}` con el de `{{api}}`, en YAML.
    explanation: |
      El comando era `["shop web"]`. Ninguna shell divide en palabras el comando de un contenedor: su primer elemento es el ejecutable, así que el runtime buscaba un archivo llamado `shop web`. Cada argumento necesita su propio elemento: `["shop", "web"]`.
