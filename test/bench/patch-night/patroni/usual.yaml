- ansible.builtin.import_playbook: find-leader.yaml

- name: Patch one host at a time, and the leader last
  hosts: replicas:leader
  serial: 1
  tasks:
    - ansible.builtin.command: >-
        patronictl -c /etc/patroni/config.yml switchover --leader {{ inventory_hostname }} --candidate {{ groups.replicas[0] }} --force
      when: inventory_hostname in groups.leader
    - ansible.builtin.systemd: { name: patroni, state: stopped }
    - ansible.builtin.import_tasks: ../patch-in-place.yaml
    - ansible.builtin.systemd: { name: patroni, state: started }
    - ansible.builtin.uri: { url: "http://127.0.0.1:8008/replica?lag=1MB" }
      register: answer
      until: answer.status == 200
      retries: 180
      delay: 1
