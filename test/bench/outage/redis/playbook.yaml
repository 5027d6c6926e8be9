- name: Find the master
  tags: always
  hosts: all
  tasks:
    - ansible.builtin.command: redis-cli INFO replication
      register: info
      failed_when: false
    - ansible.builtin.group_by: { key: "{{ 'master' if 'role:master' in info.stdout else 'replicas' }}" }

- name: Restart each replica
  tags: roll
  hosts: replicas
  serial: 1
  tasks:
    - &restart
      ansible.builtin.systemd: { name: "{{ item }}", state: restarted }
      loop: [redis-server, redis-sentinel]
    - &wait
      ansible.builtin.command: redis-cli INFO replication
      register: info
      until: "'master_link_status:up' in info.stdout"
      retries: 180
      delay: 1

# Not SENTINEL FAILOVER, which loses writes. A master that shuts down waits for its replicas.
- name: Stop the master, and start it once Sentinel has replaced it
  tags: roll
  hosts: master
  tasks:
    - ansible.builtin.command: &ask redis-cli -p 26379 SENTINEL GET-MASTER-ADDR-BY-NAME mymaster
      register: before
    - ansible.builtin.systemd: { name: redis-server, state: stopped }
    - ansible.builtin.command: *ask
      register: after
      until: after.stdout != before.stdout
      retries: 180
      delay: 1
    - *restart
    - *wait

- name: Stop the replicas
  tags: restart
  hosts: replicas
  tasks:
    - ansible.builtin.systemd: { name: "{{ item }}", state: stopped }
      loop: [redis-sentinel, redis-server]

- name: Restart the master
  tags: restart
  hosts: master
  tasks:
    - *restart

- name: Start the replicas
  tags: restart
  hosts: replicas
  tasks:
    - *restart
    - *wait
