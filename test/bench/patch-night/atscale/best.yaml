# The module raw starts no Python on the host. `step` runs ../steps.sh.
- name: Download on all hosts while they serve
  hosts: all
  tasks:
    - ansible.builtin.raw: "{{ step }} download"

- ansible.builtin.import_playbook: find-leader.yaml

- name: Stop one node at a time
  hosts: at-qe*:replicas:leader:at-coord
  serial: 1
  tasks:
    - ansible.builtin.raw: "{{ step }} stop_node"

- name: Install and reboot on all hosts at once
  hosts: all
  tasks:
    - ansible.builtin.raw: "{{ step }} install_updates"
      register: installed
    - ansible.builtin.import_tasks: ../reboot-if-needed.yaml

- name: Start the coordinator, the leader and its replica
  hosts: at-coord:leader:replicas
  serial: 1
  tasks: &start
    - ansible.builtin.raw: "{{ step }} start_node {{ uptime_seconds }}"

- name: Start the query engines
  hosts: at-qe*
  tasks: *start
