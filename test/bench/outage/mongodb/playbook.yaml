- name: Restart each member; a primary steps down when it is told to stop
  tags: roll
  hosts: all
  serial: 1
  tasks:
    - ansible.builtin.systemd: { name: mongod, state: restarted }
    - &wait
      ansible.builtin.command: { argv: [lab-mongo, localhost, '{"hello": 1}'] }
      register: answer
      until: answer.stdout is search('"(isWritablePrimary|secondary)":.true.*"primary"')
      retries: 180
      delay: 1

- name: Stop all, then start all
  tags: restart
  hosts: all
  tasks:
    - ansible.builtin.systemd: { name: mongod, state: stopped }
    - ansible.builtin.systemd: { name: mongod, state: started }
    - *wait
