- name: Apply the cluster files
  hosts: muster_controllers[0]
  become: true
  gather_facts: false
  tasks:
    - name: Apply the cluster files
      ansible.builtin.include_role:
        name: muster.muster.controller
        tasks_from: clusters
      when: muster_clusters | default([]) | length > 0
