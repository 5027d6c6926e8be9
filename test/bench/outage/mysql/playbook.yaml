- name: Find the primary
  tags: always
  hosts: all
  tasks:
    - ansible.builtin.command: mysql -Ne "select member_role from performance_schema.replication_group_members where member_id = @@server_uuid"
      register: role
      failed_when: false
    - ansible.builtin.group_by: { key: "{{ 'primary' if role.stdout == 'PRIMARY' else 'secondaries' }}" }

- name: Restart each member, the primary last
  tags: roll
  hosts: secondaries:primary
  serial: 1
  tasks:
    - when: "'primary' in group_names"
      ansible.builtin.command: >-
        mysql -e "select member_id into @next from performance_schema.replication_group_members where member_role = 'SECONDARY' limit 1;
        select group_replication_set_as_primary(@next)"
    - ansible.builtin.systemd: { name: mysql, state: restarted }
    - &listens
      ansible.builtin.wait_for: { port: 3306 }
    - &join
      ansible.builtin.command: mysql -e "start group_replication"
    - &online
      ansible.builtin.command: mysql -Ne "select member_state from performance_schema.replication_group_members where member_id = @@server_uuid"
      register: answer
      until: answer.stdout == "ONLINE"
      retries: 180
      delay: 1

- name: Leave the group, the primary last
  tags: restart
  hosts: secondaries:primary
  serial: 1
  tasks:
    - when: role.rc == 0
      ansible.builtin.command: mysql -e "stop group_replication"

- name: Restart the servers
  tags: restart
  hosts: all
  tasks:
    - ansible.builtin.systemd: { name: mysql, state: stopped }
    - ansible.builtin.systemd: { name: mysql, state: started }
    - *listens

- name: Bootstrap
  tags: restart
  hosts: primary
  tasks:
    - ansible.builtin.command: >-
        mysql -e "set global group_replication_bootstrap_group = on; start group_replication; set global group_replication_bootstrap_group = off"
    - *online

- name: Join the others
  tags: restart
  hosts: secondaries
  serial: 1
  tasks: [*join, *online]
