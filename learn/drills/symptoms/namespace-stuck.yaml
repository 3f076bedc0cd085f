apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: namespace-stuck}
spec:
  check:
    run: |
      phase=$(field namespace/$namespace-preview '{.status.phase}' --ignore-not-found)
      [ "$phase" != Terminating ]
    en: The namespace {{namespace}}-preview is gone
    es: El namespace {{namespace}}-preview ya no existe
  tickets:
    - en: "We deleted the namespace `{{namespace}}-preview` yesterday, but it is still Terminating, so CI can't create it again. Get rid of it and of everything in it."
      es: "Ayer eliminamos el namespace `{{namespace}}-preview`, pero sigue en Terminating, así que la CI no puede volver a crearlo. Deshazte de él y de todo lo que contiene."
