- name: Restart each member
  tags: roll
  hosts: all
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: etcd, state: restarted }
    - &wait
      ansible.builtin.uri: { url: "http://127.0.0.1:2379/health" }
      register: answer
      until: answer.status == 200
      retries: 180
      delay: 1

- name: Stop each member
  tags: restart
  hosts: all
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: etcd, state: stopped }

- name: Start all, since none starts without a majority
  tags: restart
  hosts: all
  tasks:
    - ansible.builtin.systemd: { name: etcd, state: started }
    - *wait
