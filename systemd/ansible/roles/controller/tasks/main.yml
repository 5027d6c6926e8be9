- name: Install the controller
  ansible.builtin.include_role:
    name: muster.muster.common
    tasks_from: packages
  vars:
    common_packages: [muster, muster-controller, muster-runtime]

- name: Check the configuration, which a dry run would not do
  ansible.builtin.command:
    cmd: muster-controller --check --config /dev/stdin
    stdin: "{{ lookup('ansible.builtin.template', 'controller.yaml.j2') }}"
    removes: /usr/bin/muster-controller
  changed_when: false
  check_mode: false
  when: ansible_check_mode and muster_controller_config is defined

- name: Configure the controller
  ansible.builtin.template:
    src: controller.yaml.j2
    dest: /etc/muster/controller.yaml
    mode: "0644"
    validate: muster-controller --check --config %s
  when: muster_controller_config is defined
  notify: Restart the controller

- name: Look for a controller that has a fleet
  ansible.builtin.stat:
    path: "{{ controller_certificate }}"
  delegate_to: "{{ item }}"
  loop: "{{ groups['muster_controllers'] }}"
  register: controller_fleets

- name: Join the fleet that there is
  ansible.builtin.include_role:
    name: muster.muster.common
    tasks_from: join
  vars:
    common_program: muster-controller
    common_kind: controller
    common_name: "{{ controller_config.name | default(ansible_facts.nodename) }}"
    common_certificate: "{{ controller_certificate }}"
    muster_controller: "{{ controller_first }}"
  when: controller_first != inventory_hostname and controller_config.tls is not defined

- name: See whether it was told to use the NATS of other hosts
  ansible.builtin.stat:
    path: "{{ controller_certificate | dirname }}/nats-servers"
  register: controller_told

# A dry run on a host without the packages knows no units: they would be started all the same.
- name: Start the controller, now and at every boot
  ansible.builtin.systemd:
    name: "{{ item }}"
    state: started
    enabled: true
  loop: "{{ ['muster-nats', 'muster-controller'] if controller_has_nats else ['muster-controller'] }}"
  register: controller_started
  changed_when: controller_started is changed or controller_started is failed
  failed_when: controller_started is failed and not ansible_check_mode

- name: Restart what has changed, before the group is checked
  ansible.builtin.meta: flush_handlers

- name: Form the NATS group, and verify the copies
  ansible.builtin.command: muster controller replicate --yes -o json
  register: controller_group
  until: controller_group is success
  retries: 3
  delay: 5
  changed_when: (controller_group.stdout | default('{}', true) | from_json).changed | default(false)
  when: muster_replicate | bool and inventory_hostname == ansible_play_hosts_all | last and not ansible_check_mode
