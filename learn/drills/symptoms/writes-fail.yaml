apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: writes-fail}
spec:
  check:
    run: |
      timeout 10 kubectl delete configmap write-check --ignore-not-found
      timeout 10 kubectl create configmap write-check
      timeout 10 kubectl delete configmap write-check
    en: Objects can be created
    es: Se pueden crear objetos
  tickets:
    - en: "Every deployment fails since last night, in all namespaces. Even `kubectl create configmap test` gets an error."
      es: "Todos los despliegues fallan desde anoche, en todos los namespaces. Hasta `kubectl create configmap test` da un error."
    - en: "The cluster seems to be read-only: `kubectl get` works, but nobody can create or change anything."
      es: "El clúster parece de solo lectura: `kubectl get` funciona, pero nadie puede crear ni cambiar nada."
