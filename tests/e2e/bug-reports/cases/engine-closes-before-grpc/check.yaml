apiVersion: flotilla.dev/v1alpha1
kind: Check
requests:
  - {host: model, port: 8080, grpc: {method: textgen.Model/Generate}}
