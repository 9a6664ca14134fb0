# Build the image with deploy/Dockerfile, and push it to a registry of yours.
image:
  repository: folkmoot
  tag: "" # default: the version of the chart
  pullPolicy: IfNotPresent
  pullSecrets: []

# An existing Secret whose keys become variables. It needs FOLKMOOT_JOIN_SECRET, and takes all
# other secrets of the configuration, such as FOLKMOOT_S3_SECRET.
secret: folkmoot

# An existing Secret of the type kubernetes.io/tls with the certificate for clients. Without it,
# the nodes order one for `config.url`.
certificateSecret: ""

# One StatefulSet for each region. After the first install, create the cluster with `folkmoot init`
# in the first pod of the first region. Never rename or reorder the first region.
regions:
  - name: main
    replicas: 3
    nodeSelector: {}
    tolerations: []
    config: {} # keys for this region alone, such as `location`

# Keys of the configuration, such as `url: https://chat.example.org`.
config: {}

storage:
  size: 50Gi
  className: ""

resources:
  requests: { cpu: 500m, memory: 1Gi }

# Leads clients to the nodes that are ready, over TCP and UDP.
service:
  type: LoadBalancer
  port: 443
  annotations: {}

clusterDomain: cluster.local

# For the Prometheus Operator.
podMonitor: false
