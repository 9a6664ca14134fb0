# An example of values: temporary nodes for the working day in two regions.
config:
  url: https://chat.example.org
certificateSecret: chat-tls
# The Secret, or `folkmoot config set`, gives the nodes `s3_bucket` and the other keys for S3.
regions:
  - name: eu
    replicas: 3
    nodeSelector: { topology.kubernetes.io/region: eu }
    temporary:
      enabled: true
      timeZone: Europe/Berlin
      schedule:
        - { cron: "30 7 * * 1-5", replicas: 6 }
        - { cron: "0 20 * * *", replicas: 0 }
  - name: us
    replicas: 3
    nodeSelector: { topology.kubernetes.io/region: us }
    temporary:
      enabled: true
      resources:
        requests: { cpu: 2, memory: 4Gi, ephemeral-storage: 20Gi }
      # Made with: kubectl autoscale statefulset chat-us-temp --min=1 --max=20
      autoscaler: chat-us-temp
      timeZone: America/New_York
      schedule:
        - { cron: "30 7 * * 1-5", replicas: 4 }
        - { cron: "0 20 * * *", replicas: 1 }

# An image of your choice with kubectl, for the jobs of `schedule`.
kubectlImage: kubectl:1.34
