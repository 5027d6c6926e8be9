- name: Restart each node
  tags: roll
  hosts: all
  serial: 1
  tasks:
    - ansible.builtin.command: rabbitmq-upgrade await_online_quorum_plus_one --timeout 30
    - ansible.builtin.systemd: { name: rabbitmq-server, state: restarted }
    - &wait
      ansible.builtin.command: rabbitmq-diagnostics -q check_port_connectivity
      register: answer
      until: answer.rc == 0
      retries: 180
      delay: 1

- name: Stop each node
  tags: restart
  hosts: all
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: rabbitmq-server, state: stopped }

- name: Start all, since each may wait for another
  tags: restart
  hosts: all
  tasks:
    - ansible.builtin.systemd: { name: rabbitmq-server, state: started }
    - *wait
