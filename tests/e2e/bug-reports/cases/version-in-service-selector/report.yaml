source: https://github.com/cloudfoundry-incubator/kubecf/pull/1325
language: Python
server: Flask on gunicorn
cause: "The Service's selector includes the version label. An upgrade changes it at once, so the healthy old pods are dropped and there is no endpoint until the first new pod is ready."
repair: "Leave the version label out of the Service's selector."
truth: "105 of 785 requests were refused during the upgrade; the twin failed 0 of 1276 over the upgrade and its rollback."
scenario: upgrade
finding: changed-service (api), suspected
