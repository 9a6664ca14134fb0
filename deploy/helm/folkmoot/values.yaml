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
    partition: 0 # an upgrade leaves out the pods with lower numbers
    sites: [] # the zone of each pod's volume, such as [a, b, c]; default: the pod's label for its zone
    config: {} # keys for this region alone, such as `location`
    # A second StatefulSet, RELEASE-REGION-temp, of nodes that only serve clients: without votes and
    # volumes. They need `s3_bucket` and `certificateSecret`. The set begins with one pod; scale it
    # with `schedule`, a HorizontalPodAutoscaler or `kubectl scale`.
    temporary:
      enabled: false
      schedule: [] # such as [{ cron: "30 7 * * 1-5", replicas: 6 }, { cron: "0 20 * * *", replicas: 0 }]
      timeZone: Etc/UTC
      autoscaler: "" # the name of your HorizontalPodAutoscaler: `schedule` then sets its minReplicas
      config: {} # keys for these nodes alone
      # `nodeSelector`, `tolerations` and `resources` here replace those of the permanent pods.

# For the jobs of `schedule`: an image with kubectl, at most one minor version from your Kubernetes.
kubectlImage: ""

# The pods of a region prefer different zones and machines. For the keys in this list, they must:
# topology.kubernetes.io/zone, kubernetes.io/hostname. Set it before the first install, because a
# volume binds its pod to a zone.
mustSpreadOver: []

# RollingUpdate, or OnDelete: you restart each pod yourself.
updateStrategy: RollingUpdate

# Refuses `helm upgrade` while a permanent node is down or not ready.
checkBeforeUpgrade: true

# An existing ServiceAccount, such as one with an AWS role for the buckets.
serviceAccountName: ""

# Keys of the configuration, such as `url: https://chat.example.org`.
# `calls` is off unless you set it: a call goes to one certain pod, which people outside of
# Kubernetes cannot reach.
config: {}

storage:
  size: 50Gi
  className: ""

resources:
  requests: { cpu: 500m, memory: 1Gi }

# Leads clients to the nodes that are ready.
service:
  type: LoadBalancer
  port: 443
  annotations: {}
  loadBalancerClass: ""
  # Local keeps the address of the client, which the limits for guessing passwords need.
  externalTrafficPolicy: Local
  # ClientIP saves nodes from passing on uploads. Some balancers refuse it.
  sessionAffinity: None
  # The port for QUIC. none: clients use WebSocket. same: in this service, which many balancers
  # refuse. separate: in a second service, which needs the same address. Default: none, or what an
  # existing service has.
  udp: ""
  udpAnnotations: {}

clusterDomain: cluster.local

# For the Prometheus Operator.
podMonitor: false
