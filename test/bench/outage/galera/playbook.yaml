- name: Restart each member
  tags: roll
  hosts: all
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: mariadb, state: restarted }
    - &wait
      ansible.builtin.command: mariadb -Ne "show status like 'wsrep_local_state_comment'"
      register: answer
      until: answer.stdout.endswith("Synced")
      retries: 180
      delay: 1

- name: Stop all but the first
  tags: restart
  hosts: all[1:]
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: mariadb, state: stopped }

- name: Stop the first, and bootstrap from it
  tags: restart
  hosts: all[0]
  tasks:
    - ansible.builtin.systemd: { name: mariadb, state: stopped }
    - ansible.builtin.command: galera_new_cluster
    - *wait

- name: Join the others
  tags: restart
  hosts: all[1:]
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: mariadb, state: started }
    - *wait
