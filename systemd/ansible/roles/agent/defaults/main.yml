muster_upgrade_within: 120
muster_controller: "{{ groups['muster_controllers'] | default([]) | first | default('') }}"
muster_scripts: {}
muster_password_files: {}
