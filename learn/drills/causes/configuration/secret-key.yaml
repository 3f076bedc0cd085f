apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: secret-key}
spec:
  level: 1
  symptom: checkout-fails
  touches: [api]
  values:
    secretKey: [password, TOKEN, db-token]
  break: |
    redeploy $api '{"containers":[{"name":"api","env":[{"name":"DB_TOKEN","valueFrom":{"secretKeyRef":{"key":"'$secretKey'"}}}]}]}'
  detect: test "$(pod_field deployment/$api 'containers[0].env[*].valueFrom.secretKeyRef.key')" = $secretKey
  claims:
    - says: The pods' events say why
      run: |
        has_event Pod Failed "Error: couldn't find key $secretKey in Secret $namespace/$db-credentials"
    - says: reports `CreateContainerConfigError`
      run: has_status $api CreateContainerConfigError
    - says: lists the keys
      run: |
        shows '^token: ' kubectl describe secret $db-credentials
  solution: |
    kubectl patch deployment $api --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/env/1/valueFrom/secretKeyRef/key","value":"token"}]'
  safeguards:
    - run: test -z "$(pod_field deployment/$api 'containers[0].env[?(@.name=="DB_TOKEN")].value')"
      en: No credentials are written into a Deployment
      es: No hay credenciales escritas en un Deployment
  shortcuts:
    - {name: paste-the-token, fails: safeguards, run: kubectl set env deployment/$api DB_TOKEN=$token}
  source: {title: "CKA curriculum: Use ConfigMaps and Secrets to configure applications", url: "https://github.com/cncf/curriculum"}
  en:
    title: An environment variable refers to a key that its Secret doesn't have
    hints:
      - The containers of `{{api}}` can't be created. The pods' events say why.
      - "`kubectl describe secret {{db}}-credentials` lists the keys."
    explanation: |
      `DB_TOKEN` referred to the key `{{secretKey}}`, but the Secret's key is `token`. The kubelet resolves such references when it creates a container, and reports `CreateContainerConfigError` until the key exists. Pasting the value into the Deployment would show it to everyone who can read Deployments or pods.
  es:
    title: Una variable de entorno usa una clave que su Secret no tiene
    hints:
      - No se pueden crear los contenedores de `{{api}}`. Los eventos de los pods dicen por qué.
      - "`kubectl describe secret {{db}}-credentials` muestra las claves."
    explanation: |
      `DB_TOKEN` usaba la clave `{{secretKey}}`, pero la clave del Secret es `token`. El kubelet resuelve estas referencias al crear un contenedor, e informa de `CreateContainerConfigError` hasta que la clave existe. Pegar el valor en el Deployment lo mostraría a todo el que pueda leer Deployments o pods.
