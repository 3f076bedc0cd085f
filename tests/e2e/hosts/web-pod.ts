/** A pod on a certain node whose web server answers with the pod's name. It needs an image of busybox that the node has already. */
export const webPod = (name: string, node: string): string => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {app: ${name}, web: "yes"}}
spec:
  nodeName: ${node}
  terminationGracePeriodSeconds: 1
  tolerations: [{operator: Exists}]
  containers:
  - name: web
    image: busybox:1
    command: [sh, -c, "echo ${name} > /www/index.html; dd if=/dev/zero of=/www/large bs=1M count=20; exec httpd -f -p 8080 -h /www"]
    readinessProbe: {httpGet: {port: 8080, path: /}, periodSeconds: 1}
`;
