- name: Find the leader
  hosts: at-eng*
  tasks:
    - ansible.builtin.uri: { url: "http://{{ inventory_hostname }}:10521/primary", use_proxy: false }
      register: primary
      failed_when: false
    - ansible.builtin.group_by: { key: "{{ 'leader' if primary.status == 200 else 'replicas' }}" }
