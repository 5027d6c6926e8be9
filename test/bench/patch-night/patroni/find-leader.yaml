- name: Find the leader
  hosts: all
  tasks:
    - ansible.builtin.uri: { url: "http://127.0.0.1:8008/primary" }
      register: primary
      failed_when: false
    - ansible.builtin.group_by: { key: "{{ 'leader' if primary.status == 200 else 'replicas' }}" }
