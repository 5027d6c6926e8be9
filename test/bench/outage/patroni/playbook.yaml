- name: Find the leader
  tags: always
  hosts: all
  tasks:
    - ansible.builtin.uri: { url: "http://127.0.0.1:8008/primary" }
      register: primary
      failed_when: false
    - ansible.builtin.group_by: { key: "{{ 'leader' if primary.status == 200 else 'replicas' }}" }

- name: Restart each replica
  tags: roll
  hosts: replicas
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: patroni, state: restarted }
    - &wait
      ansible.builtin.uri: { url: "http://127.0.0.1:8008/replica?lag=1MB" }
      register: answer
      until: answer.status == 200
      retries: 180
      delay: 1

- name: Switch over, and restart the former leader
  tags: roll
  hosts: leader
  tasks:
    - ansible.builtin.command: >-
        patronictl -c /etc/patroni/config.yml switchover --leader {{ inventory_hostname }} --candidate {{ groups.replicas[0] }} --force
    - *wait
    - ansible.builtin.systemd: { name: patroni, state: restarted }
    - *wait

- name: Stop each replica
  tags: restart
  hosts: replicas
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: patroni, state: stopped }

- name: Restart the leader
  tags: restart
  hosts: leader
  tasks:
    - ansible.builtin.systemd: { name: patroni, state: restarted }
    - ansible.builtin.uri: { url: "http://127.0.0.1:8008/primary" }
      register: answer
      until: answer.status == 200
      retries: 180
      delay: 1

- name: Start the replicas
  tags: restart
  hosts: replicas
  tasks:
    - ansible.builtin.systemd: { name: patroni, state: started }
    - *wait
