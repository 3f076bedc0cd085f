# The key is an example: generate your own with `head -c 32 /dev/urandom | base64`.
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc:
      keys:
      - {name: example, secret: ZXhhbXBsZS1rZXktZXhhbXBsZS1rZXktMDEyMzQ1Njc=}
  - identity: {}
