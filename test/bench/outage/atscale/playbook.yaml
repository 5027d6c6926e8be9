- name: Find the leader
  hosts: at-eng*
  tasks:
    - ansible.builtin.uri: { url: "http://{{ inventory_hostname }}:10521/primary", use_proxy: false }
      register: primary
      failed_when: false
    - ansible.builtin.group_by: { key: "{{ 'leader' if primary.status == 200 else 'replicas' }}" }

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

- name: Patch and reboot all hosts at once
  hosts: all
  tasks:
    - ansible.builtin.command: /root/patch
    - ansible.builtin.reboot: { reboot_command: systemctl reboot }

- name: Start the coordinator, the leader and its replica
  hosts: at-coord:leader:replicas
  serial: 1
  tasks: &start
    - ansible.builtin.command: su - atscale -c /opt/atscale/bin/atscale_start
    - name: Every service has been running for a minute
      ansible.builtin.command: /opt/atscale/bin/atscale_service_control status
      register: status
      until: status.rc == 0 and 'STARTING' not in status.stdout and 'uptime 0:00:' not in status.stdout
      retries: 600
      delay: 1
    - ansible.builtin.uri: { url: "http://127.0.0.1:10502/ping" }
      when: inventory_hostname != 'at-coord'

- name: Start the query engines
  hosts: at-qe*
  tasks: *start
