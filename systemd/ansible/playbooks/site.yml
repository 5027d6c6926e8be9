# Installs and configures everything, and lets the hosts join. A second run changes nothing.
- name: Set up the controllers, one after the other
  hosts: muster_controllers
  become: true
  gather_subset: [min]
  serial: 1
  roles: [muster.muster.controller]

- name: Set up the agents
  hosts: muster_agents
  become: true
  gather_subset: [min]
  roles: [muster.muster.agent]

- name: Let the hosts join
  ansible.builtin.import_playbook: join.yml

- name: Give all the same product definitions
  ansible.builtin.import_playbook: products.yml

- name: Apply the cluster files
  ansible.builtin.import_playbook: clusters.yml
