muster_upgrade_within: 120
muster_replicate: "{{ groups['muster_controllers'] | length == 3 and controller_config.nats is not defined and controller_config.tls is not defined }}"
