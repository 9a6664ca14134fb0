# The voters of a shard can be in any regions, so only one node may stop at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "folkmoot.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "folkmoot.selector" . | nindent 6 }}
    {{- include "folkmoot.onlyPermanent" . | nindent 4 }}
