// Kubeconfigs in the shapes that tools and people write. The credentials are made up.

/** kubectl sorts keys, doesn't indent lists, and writes null for an empty one. */
const KUBECTL = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Q0E=
    server: https://prod.example
  name: prod
contexts:
- context:
    cluster: prod
    namespace: "007"
    user: prod
  name: prod
current-context: prod
kind: Config
preferences: {}
users:
- name: prod
  user:
    token: "12345"
`;

const EKS_NAME = "arn:aws:eks:eu-west-1:000000000000:cluster/prod";

/** `aws eks update-kubeconfig` */
const EKS = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Q0E=
    server: https://prod.eks.example
  name: ${EKS_NAME}
contexts:
- context:
    cluster: ${EKS_NAME}
    user: ${EKS_NAME}
  name: ${EKS_NAME}
current-context: ${EKS_NAME}
kind: Config
preferences: {}
users:
- name: ${EKS_NAME}
  user:
    exec:
      apiVersion: client.authentication.k8s.io/v1beta1
      args:
      - --region
      - eu-west-1
      - eks
      - get-token
      command: aws
      env:
      - name: AWS_PROFILE
        value: '000000000000'
`;

/** `gcloud container clusters get-credentials`, which folds long strings. */
const GKE = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Q0E=
    server: https://192.0.2.1
  name: gke_shop_europe-west1_prod
contexts:
- context:
    cluster: gke_shop_europe-west1_prod
    user: gke_shop_europe-west1_prod
  name: gke_shop_europe-west1_prod
current-context: gke_shop_europe-west1_prod
kind: Config
preferences: {}
users:
- name: gke_shop_europe-west1_old
  user:
    auth-provider:
      config:
        expiry: '2024-01-01T00:00:00Z'
        token-key: '{.credential.access_token}'
      name: gcp
- name: gke_shop_europe-west1_prod
  user:
    exec:
      apiVersion: client.authentication.k8s.io/v1beta1
      command: gke-gcloud-auth-plugin
      installHint: Install gke-gcloud-auth-plugin for use with kubectl by following
        https://docs.example/cluster-access-for-kubectl#install_plugin
      provideClusterInfo: true
`;

/** `az aks get-credentials`, which writes line breaks in a string as blank lines. */
const AKS = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Q0E=
    server: https://prod.aks.example:443
  name: prod
contexts:
- context:
    cluster: prod
    user: clusterUser_shop_prod
  name: prod
current-context: prod
kind: Config
preferences: {}
users:
- name: clusterUser_shop_prod
  user:
    exec:
      apiVersion: client.authentication.k8s.io/v1beta1
      args:
      - get-token
      - --login
      - devicecode
      command: kubelogin
      env: null
      installHint: '

        kubelogin is not installed.

        '
      provideClusterInfo: false
`;

const BY_HAND = `---
# Ask the platform team before you change this.
current-context: 'prod'   # careful
clusters:
    -   name: prod
        cluster: &prod {server: "https://prod.example"}
    # - name: old

    -   name: staging
        cluster:
            <<: *prod
            # server: https://staging.example

contexts: [{name: prod, context: {cluster: prod, user: prod}},]  # only one
users:
  - name: prod
    user:
      exec:
        apiVersion: client.authentication.k8s.io/v1
        interactiveMode: Never
        env: [{name: USE_BROWSER, value: "no"}]
        command: login
        installHint: |+
          Ask us.

# The end.
`;

const AS_JSON = {
  kind: "Config",
  clusters: [{ name: "prod", cluster: { server: "https://prod.example" } }],
  users: [],
  contexts: [{ name: "prod", context: { cluster: "prod" } }],
  "current-context": "prod",
};

export const KUBECONFIGS = {
  kubectl: KUBECTL,
  "kubectl, without entries":
    'apiVersion: v1\nclusters: null\ncontexts: null\ncurrent-context: ""\nkind: Config\nusers: null\n',
  "empty lists": "clusters: [] # none\ncontexts: []\ncurrent-context:\nusers: ~\n",
  EKS,
  GKE,
  AKS,
  "AKS on Windows": AKS.replaceAll("\n", "\r\n"),
  "a byte order mark": `\uFEFF${KUBECTL}`,
  "no final line break": KUBECTL.trimEnd(),
  "comments, anchors and flow style": BY_HAND,
  JSON: `${JSON.stringify(AS_JSON, null, 4)}\n`,
  "JSON with tabs": JSON.stringify(AS_JSON, null, "\t"),
  "an empty object": "{}",
  "null entries": "clusters:\n-\n- null\ncontexts: [null]\nusers:\n- name: a\n  user:\n-\n",
  "a repeated key": `users: []\n${KUBECTL}`,
  "a second document": `${KUBECTL}---\nusers: []\n`,
  "only a comment": "# Nothing yet.",
  empty: "",
};
