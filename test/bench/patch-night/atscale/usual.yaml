- ansible.builtin.import_playbook: find-leader.yaml

- name: Stop one node at a time
  hosts: at-qe*:replicas:leader:at-coord
  serial: 1
  tasks:
    - ansible.builtin.command: su - atscale -c /opt/atscale/bin/atscale_stop
    - ansible.builtin.command: pgrep -u atscale
      register: left
      failed_when: left.rc != 1
      until: left.rc == 1
      retries: 600
      delay: 1

- name: Patch and reboot one host at a time
  hosts: all
  serial: 1
  tasks:
    - ansible.builtin.import_tasks: ../patch-in-place.yaml

- name: Start the coordinator, the leader and its replica
  hosts: at-coord:leader:replicas
  serial: 1
  tasks: &start
    - ansible.builtin.command: su - atscale -c /opt/atscale/bin/atscale_start
    - name: Every service has been running for the vendor's minute
      ansible.builtin.command: /opt/atscale/bin/atscale_service_control status
      register: status
      until: >-
        status.rc == 0 and 'STARTING' not in status.stdout and
        status.stdout | regex_findall('uptime 0:00:([0-9]+)') | map('int') | select('lt', uptime_seconds | int) | list == []
      retries: 600
      delay: 1
    - ansible.builtin.uri: { url: "http://127.0.0.1:10502/ping" }
      register: answer
      until: answer.status == 200
      retries: 600
      delay: 1
      when: inventory_hostname != 'at-coord'

- name: Start the query engines
  hosts: at-qe*
  tasks: *start
