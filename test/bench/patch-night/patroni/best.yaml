# The module raw starts no Python on the host. `step` runs ../steps.sh.
- name: Download on all hosts while they serve
  hosts: all
  tasks:
    - ansible.builtin.raw: "{{ step }} download"

- ansible.builtin.import_playbook: find-leader.yaml

- name: Patch one host at a time, and the leader last
  hosts: replicas:leader
  serial: 1
  tasks:
    - ansible.builtin.raw: >-
        patronictl -c /etc/patroni/config.yml switchover --leader {{ inventory_hostname }} --candidate {{ groups.replicas[0] }} --force
      when: inventory_hostname in groups.leader
    - ansible.builtin.raw: "{{ step }} stop_node && {{ step }} install_updates"
      register: installed
    - ansible.builtin.import_tasks: ../reboot-if-needed.yaml
    - ansible.builtin.raw: "{{ step }} start_node"
