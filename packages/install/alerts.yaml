# Prometheus rules for the controller of kinds. With the Prometheus Operator, this is the spec of a PrometheusRule.
groups:
  - name: slipway-kinds
    rules:
      - alert: SlipwayNoLeader
        expr: absent(slipway_kinds_leader == 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No controller runs the kinds, so no instance is changed or repaired.
          description: "Run: slipway doctor"
      - alert: SlipwayInstanceHarmed
        # The range bridges the gap between two leaders.
        expr: max by (definition, namespace, name) (max_over_time(slipway_kinds_instance_harmed[2m])) == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.name }} of {{ $labels.definition }} has failed since a release has moved it."
          description: "Run: slipway kinds status {{ $labels.definition }}"
      - alert: SlipwayApprovalWaiting
        expr: max by (definition) (slipway_kinds_approval_waiting) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The release of {{ $labels.definition }} waits for an approval.
          description: "Run: slipway kinds status {{ $labels.definition }}"
      - alert: SlipwayReleaseBlocked
        # The range bridges the moments in which a verification is tried again.
        expr: max by (definition) (max_over_time(slipway_kinds_release_blocked[2m])) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The release of {{ $labels.definition }} waits for an instance that cannot be tried or verified.
          description: "Run: slipway kinds status {{ $labels.definition }}"
      - alert: SlipwayRolloutStopped
        expr: max by (definition, phase) (slipway_kinds_definition_phase{phase=~"Stopped|Refused"}) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The latest change of {{ $labels.definition }} does not reach its instances.
          description: "Run: slipway kinds status {{ $labels.definition }}"
      - alert: SlipwayInstancesStalled
        expr: max by (definition) (slipway_kinds_stalled_instances) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.definition }} has stalled instances: {{ $value }}."
          description: "Run: slipway kinds status {{ $labels.definition }}"
      - alert: SlipwayInstanceProblem
        expr: max by (definition, namespace, name, condition, reason) (slipway_kinds_instance_problem) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} of {{ $labels.definition }} reports {{ $labels.condition }}: {{ $labels.reason }}."
          description: "Run: slipway explain {{ $labels.definition }}/{{ $labels.name }}{{ with $labels.namespace }} -n {{ . }}{{ end }}"
      - alert: SlipwayProblemsOmitted
        expr: max by (definition) (slipway_kinds_instance_problems_omitted) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.definition }} has instances with a problem that no alert names: {{ $value }}."
          description: "Run: kubectl get {{ $labels.definition }} -A -o yaml"
      - alert: SlipwayPassesFailing
        expr: sum by (definition) (rate(slipway_kinds_pass_errors_total[10m])) > 0
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: The controller keeps failing to write the status of {{ $labels.definition }} or its instances.
          description: "Run: kubectl logs -n slipway-kinds -l app=slipway-controller"
