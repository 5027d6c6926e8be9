controller_config: "{{ muster_controller_config | default({}) }}"
controller_certificate: "{{ controller_config.state | default('/var/lib/muster') }}/identity/certificate.pem"
# Only where no controller has a fleet yet does one make it: two would each let in hosts of their own.
controller_first: >-
  {{ controller_fleets.results | selectattr('stat.exists') | map(attribute='item') | first | default(groups['muster_controllers'] | first) }}
controller_has_nats: "{{ muster_replicate | bool or (controller_first == inventory_hostname and not controller_told.stat.exists) }}"
